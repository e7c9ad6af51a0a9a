packages:
  - packages/*
  - apps/*
  - tools/fixtures
  # These hold dependencies that only some scripts install; see tools/repo/scripts.mjs.
  - apps/server/test
  - tools
  - tools/cluster
  - tools/docs
  - tools/fuzz
  - tools/repo/changeset
  - tools/repo/git-install
  - tools/stryker

# Every install includes the root's dependencies, so the root has only what a build needs. The other
# tools that all packages use are dependencies of tools/, and are linked into the root.
publicHoistPattern:
  - '@biomejs/biome'
  - '@rsl/fixtures'
  - '@vitest/coverage-v8'
  - fast-check
  - oxlint
  - oxlint-tsgolint
  - typescript7
  - vitest

# `pnpm -r` runs one package's script at a time. Each build and each test run already uses all cores,
# and two of them would write the same dependencies or take the same ports.
workspaceConcurrency: 1

overrides:
  # tsup does not use this optional peer here, and it would add about 40 packages to `npm start`.
  tsup>@microsoft/api-extractor: '-'
  # The root's optional dependencies are for an install from git; see tools/repo/git-install.
  # In this workspace, the root needs only the packages that the examples and tools import.
  rsl-workspace>@rsl/admin: '-'
  rsl-workspace>@rsl/client: workspace:*
  rsl-workspace>@rsl/config-change: '-'
  rsl-workspace>@rsl/core: workspace:*
  rsl-workspace>@rsl/log-file: '-'
  rsl-workspace>@rsl/log-nvm: '-'
  rsl-workspace>@rsl/machine: workspace:*
  rsl-workspace>@rsl/node: '-'
  rsl-workspace>@rsl/releases: '-'
  rsl-workspace>@rsl/simulator: workspace:*
  rsl-workspace>@rsl/snapshot: '-'
  rsl-workspace>@rsl/state-sqlite: '-'
  rsl-workspace>@rsl/testing: workspace:*
  rsl-workspace>@rsl/transport-rdma: '-'
  rsl-workspace>@rsl/transport-tcp: '-'
  rsl-workspace>rsl: '-'

# pnpm refuses to install unless every dependency with an install script is allowed or denied here.
allowBuilds:
  better-sqlite3: false
  esbuild: true
  msgpackr-extract: false
  protobufjs: false

# Checking every entry of the lockfile against the registry takes over a minute, so only .ci/run does
# it. Every install still checks each download against the hash in the lockfile.
trustLockfile: true

# The packageManager field is for turbo; tools/repo/run.mjs fetches the pinned pnpm itself.
pmOnFail: ignore

catalog:
  '@arethetypeswrong/cli': 0.18.6
  '@biomejs/biome': 2.6.13
  '@changesets/cli': 3.2.0
  '@changesets/parse': 1.1.0
  '@jazzer.js/fuzzer': 4.0.0
  '@jazzer.js/instrumentor': 4.0.0
  '@jridgewell/trace-mapping': 0.3.31
  '@keyv/redis': 6.3.0
  '@microsoft/api-extractor': 7.61.3
  '@peculiar/x509': 3.2.0
  '@socket.io/redis-adapter': 8.3.0
  '@socket.io/redis-streams-adapter': 0.3.1
  '@stryker-mutator/core': 10.3.0
  '@stryker-mutator/vitest-runner': 10.3.0
  '@types/better-sqlite3': 9.6.0
  '@types/cli-progress': 3.11.6
  '@types/express': 5.0.6
  '@types/express-session': 1.19.0
  '@types/functional-red-black-tree': 1.0.6
  '@types/markdown-it': 14.2.0
  '@types/node': 26.6.13
  '@types/pg': 8.23.1
  '@types/proper-lockfile': 4.1.4
  '@types/redlock': 4.0.8
  '@types/shell-quote': 1.7.5
  '@vitest/coverage-v8': 5.1.2
  acorn: 8.19.2
  acorn-walk: 8.3.5
  axe-core: 4.14.2
  # The last with SQLite 3.53, on which released logs replay; see packages/state-sqlite/README.md.
  better-sqlite3: 13.0.3
  birpc: 4.2.0
  bull: 4.16.5
  bullmq: 6.9.14
  cli-progress: 3.12.0
  cluster-key-slot: 1.1.2
  commander: 15.1.0
  connect-redis: 11.0.0
  esbuild: 0.28.2
  eslint-scope: 9.1.3
  etcd3: 1.1.2
  express-session: 1.19.0
  fast-check: 5.0.1
  fastest-levenshtein: 1.0.16
  fastify: 5.12.10
  functional-red-black-tree: 1.0.1
  get-port: 7.2.0
  globals: 17.16.0
  hdr-histogram-js: 3.0.1
  htmlparser2: 12.1.0
  ioredis: 6.2.0
  keyv: 6.3.0
  lua-redis-wasm: 1.5.0
  markdown-it: 15.3.0
  mdast-util-from-markdown: 2.1.0
  mermaid: 13.0.0
  msgpackr: 2.1.6
  node-addon-api: 8.9.2
  node-api-headers: 1.9.0
  oxlint: 1.101.0
  oxlint-tsgolint: 7.1.2003
  p-map: 7.1.2
  p-wait-for: 7.0.0
  pg: 8.23.1
  pino: 10.4.0
  playwright-core: 1.66.1
  preact: 11.3.0
  pretty-bytes: 7.2.0
  prom-client: 15.1.3
  proper-lockfile: 4.1.2
  publint: 0.3.25
  rate-limiter-flexible: 11.10.0
  redis: 6.4.0
  redis-semaphore: 6.0.0
  redlock: 4.2.0
  reflect-metadata: 0.2.2
  shell-quote: 1.12.1
  socket.io: 4.8.4
  tinypool: 2.2.0
  tsx: 4.23.18
  typedoc: 0.28.20
  typedoc-plugin-markdown: 4.14.2
  typescript: 6.0.3
  typescript7: npm:typescript@7.1.2
  uplot: 1.6.32
  valibot: 1.6.0
  vitepress: 1.6.4
  vitest: 5.1.2
  vue: 3.5.49
  wasmparser: 5.11.1
  yaml: 2.9.1
  zod: 4.7.3
