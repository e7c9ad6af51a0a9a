#!/bin/sh
# Builds rsl-server, and copies it with its locked dependencies to a new directory. The result needs
# only Node: run DIRECTORY/dist/production/main.js. Native addons are not built.
set -eu

target=$(realpath -m "${1:?pass the directory to install rsl-server in}")
cd "$(dirname "$0")/.."

# Without this setting, `pnpm run` would first install the dependencies of the whole workspace.
pnpm() {
  npm exec --yes --package="$(node -p 'require("./package.json").packageManager')" -- \
    pnpm --config.verify-deps-before-run=false "$@"
}

pnpm install --frozen-lockfile --filter=@rsl/server...
pnpm --filter=@rsl/server... run build:production
# By default, the files would be hard links into pnpm's store and this checkout.
pnpm --filter=@rsl/server deploy --prod --config.package-import-method=copy "$target"
