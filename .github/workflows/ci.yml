# Runs .ci/run on every push and pull request. macOS and Windows run what a user would.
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
    name: Linux
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    # The tests mount file systems, create network namespaces and boot Debian's kernel.
    container:
      image: node:26-bookworm
      options: --privileged --init --shm-size=4g --volume /tmp:/tmp
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
          # With all history, from which the mixed-version test builds the released commits.
          fetch-depth: 0
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: bash .ci/run

  desktop:
    name: ${{ matrix.name }}
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 45
    strategy:
      fail-fast: false
      matrix:
        include:
          - { name: macOS, runner: macos-15 }
          - { name: Windows, runner: windows-2025 }
    defaults:
      run:
        shell: bash
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - uses: actions/setup-node@v4
        with:
          node-version: 26
      - if: runner.os == 'macOS'
        run: npm test
      - if: runner.os == 'macOS'
        run: npm run check -- examples
      - run: npm run tarballs
      - run: npm run simulate -- --seeds 5
      # The dashboard is served once the replicas have a leader. The runner stops them afterwards.
      - name: npm start
        run: |
          npm start &
          curl --fail --retry 60 --retry-connrefused --retry-delay 5 http://127.0.0.1:8400/
