# Runs the checks of safety that take too long for every push.
name: Nightly

on:
  schedule:
    - cron: "17 2 * * *"
  workflow_dispatch:

permissions:
  contents: read

jobs:
  nightly:
    name: test:nightly
    runs-on: ubuntu-24.04
    timeout-minutes: 120
    # The tests mount file systems, create network namespaces and boot Debian's kernel.
    container:
      image: node:26-bookworm
      options: --privileged --init --shm-size=4g --volume /tmp:/tmp
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
          # With all history, because some tests run the code of the released commits.
          fetch-depth: 0
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      # One test installs other versions of Node from conda-forge with micromamba.
      - uses: mamba-org/setup-micromamba@v2
        with:
          micromamba-binary-path: /usr/local/bin/micromamba
          init-shell: none
      - run: npm run test:nightly

  soak:
    name: soak test
    runs-on: ubuntu-24.04
    timeout-minutes: 90
    container:
      image: node:26-bookworm
      options: --init --volume /tmp:/tmp
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - run: npm run e2e -- soak --seed "$GITHUB_RUN_NUMBER" --samples soak-samples.jsonl
      - uses: actions/upload-artifact@v4
        if: always()
        with:
          name: soak-samples
          path: soak-samples.jsonl
