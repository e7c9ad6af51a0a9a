# After CI has passed on main, opens a pull request that applies the changesets. If there are no
# changesets, publishes the versions that npm lacks. See "Publishing" in CONTRIBUTING.md.
name: Publish

on:
  workflow_run:
    workflows: [CI]
    types: [completed]
    branches: [main]

permissions:
  contents: read

env:
  # Fail if an addon cannot be built.
  RSL_REQUIRE_ALL: "1"

jobs:
  prebuild:
    name: Addons for ${{ matrix.arch }}
    # The jobs check out the head of main, so that must be the commit that CI tested.
    if: >-
      github.event.workflow_run.conclusion == 'success' &&
      github.event.workflow_run.event == 'push' &&
      github.event.workflow_run.head_sha == github.sha
    strategy:
      matrix:
        include:
          - { arch: x64, runner: ubuntu-24.04 }
          - { arch: arm64, runner: ubuntu-24.04-arm }
    runs-on: ${{ matrix.runner }}
    timeout-minutes: 30
    # The image determines the oldest C library that the addons can run with.
    container: node:26-bookworm
    steps:
      - uses: actions/checkout@v4
        with:
          persist-credentials: false
      - run: apt-get update && apt-get install --yes libibverbs-dev librdmacm-dev
      - run: npm run build -- --filter=@rsl/log-nvm --filter=@rsl/transport-rdma
      - name: Load the addons
        run: for addon in packages/*/prebuilds/*.node; do node --require "./$addon" --eval 0; done
      - uses: actions/upload-artifact@v4
        with:
          name: prebuilds-${{ matrix.arch }}
          path: packages/*/prebuilds/*
          if-no-files-found: error

  publish:
    needs: prebuild
    runs-on: ubuntu-24.04
    timeout-minutes: 30
    container: node:26-bookworm
    concurrency: publish
    permissions:
      contents: write
      pull-requests: write
      # For provenance and trusted publishing.
      id-token: write
    steps:
      - uses: actions/checkout@v4
        with:
          fetch-depth: 0
      - run: git config --global --add safe.directory "$GITHUB_WORKSPACE"
      - run: apt-get update && apt-get install --yes libibverbs-dev librdmacm-dev
      - uses: actions/download-artifact@v4
        with:
          pattern: prebuilds-*
          merge-multiple: true
          path: packages
      - name: Let npm read its token from the environment
        env:
          HAS_TOKEN: ${{ secrets.NPM_TOKEN != '' }}
        run: |
          # Trusted publishing needs no token, and pnpm would send an empty one.
          if [ "$HAS_TOKEN" != true ]; then exit 0; fi
          registry=$(npm config get registry)
          echo "${registry#https:}:_authToken=\${NPM_TOKEN}" >> ~/.npmrc
      - uses: changesets/action@v2.2.0
        with:
          version-script: npm run changeset -- version
          publish-script: npm run publish-packages -- --provenance
          pr-title: Update the package versions
          commit-message: Update the package versions
        env:
          NPM_TOKEN: ${{ secrets.NPM_TOKEN }}
