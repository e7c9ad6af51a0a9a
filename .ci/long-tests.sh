# Divides the long tests between .ci/nightly and .ci/publishing. They are the *.long.test.ts files,
# and the files whose seeds and cases .ci/run only samples.

# 'coverage by simulation' runs coverage.long.test.ts. delay-grid only measures, when run by hand,
# and delays.long.test.ts checks its corners.
long_files() {
  git ls-files '*.long.test.ts' ':!*/coverage.long.test.ts' ':!*/delay-grid.long.test.ts'
  git grep -lE "RSL_LONG|RSL_PROPERTY_RUNS|(runs|run-parameters)\.ts'" -- '*.test.ts'
}

# A file runs every night unless one of these patterns matches its path.
before_publishing=(
  # Benchmarks, examples and the repository's own tools.
  -e '^apps/bench/'
  -e '^tools/(cluster|e2e/examples|explorer|mutants|repo/publishing|simulate)/'
  # Other platforms, tools and packages.
  -e 'rdma'
  -e '^packages/node/.*/(bundlers|popular-packages)\.'
  # Compatibility with Redis, and the command lines.
  -e '^apps/server/.*/(bullmq|differential-commands|libraries|streams/large)\.'
  -e '^apps/server/.*/(inspect|operator-commands)\.'
  -e '^packages/cli/.*/tutorial\.'
  -e '^packages/node/.*/(edits|mistakes)\.'
  # Size and speed.
  -e '^packages/cli/.*/large-state\.'
  -e '^packages/node/.*/(host-churn|large-group)\.'
  -e '^packages/simulator/.*/(delays|simulate-large)\.'
  # The simulator itself, as opposed to the code that it runs.
  -e '^packages/simulator/.*/simulate(-machine|-machine-options)?\.'
)
nightly_files() { long_files | grep -vE "${before_publishing[@]}"; }
publishing_files() { long_files | grep -E "${before_publishing[@]}"; }

long_test=(env RSL_LONG=1 RSL_PROPERTY_RUNS=2 npm test --)

# long_test_steps <file...>
# The builds are the same as in .ci/run.
long_test_steps() {
  local of_node
  mapfile -t of_node < <(printf '%s\n' "$@" | grep -E '^packages/(node|cli)/')
  step 'long tests' "${long_test[@]}" "$@"
  step 'long integration tests' \
    "${long_test[@]}" --integration "$@" --exclude 'packages/{node,cli}/**'
  step 'long integration tests of node and cli' env RSL_BUILD=development \
    "${long_test[@]}" --integration "${of_node[@]}"
}
