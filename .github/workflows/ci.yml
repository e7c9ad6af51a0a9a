# Runs .ci/run on every push and pull request, on each supported version of Node.
name: CI

on:
  push:
  pull_request:

permissions:
  contents: read

concurrency:
  group: ${{ github.workflow }}-${{ github.ref }}
  cancel-in-progress: ${{ github.ref != 'refs/heads/main' }}

jobs:
  ci:
    name: Node ${{ matrix.node }}
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    strategy:
      fail-fast: false
      matrix:
        node: [20, 22, 24]
    # The tests mount file systems, create network namespaces and boot Debian's kernel.
    container:
      image: node:${{ matrix.node }}-bookworm
      options: --privileged --init --shm-size=4g --volume /tmp:/tmp
    steps:
      - uses: actions/checkout@v4
        with:
          # The mutation tests choose mutants from the history.
          fetch-depth: 0
          persist-credentials: false
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      # `npm run check -- runtimes` installs each version of Node with micromamba.
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: bash .ci/run
