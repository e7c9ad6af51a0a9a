# Runs the suites that take too long for every push.
name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  full:
    name: test:full
    runs-on: ubuntu-24.04
    timeout-minutes: 240
    # The tests mount file systems, create network namespaces and boot Debian's kernel.
    container:
      image: node:24-bookworm
      options: --privileged --init --shm-size=4g --volume /tmp:/tmp
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
          # With all history and tags, from which the mixed-version test builds the last release.
          fetch-depth: 0
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: npm run test:full
