# Shared by the tiers in .ci: runs steps, then prints a result table and a line of totals.
#
# Every step runs exactly once, even if an earlier one failed. A step that prints
# "N passed, N failed, N skipped" adds those counts; any other step counts as one test.
set -euo pipefail
cd "$(dirname "${BASH_SOURCE[0]}")/.."

# A test that lacks a prerequisite fails instead of skipping.
export RSL_REQUIRE_ALL=1 NO_COLOR=1 TURBO_TELEMETRY_DISABLED=1

work=$(mktemp -d -p /tmp)
trap 'rm -rf "$work"' EXIT
# Ctrl-C ends the run without a result for the current step, even if that step handles the signal.
trap 'exit 130' INT
results=$work
touch "$results"/{table,failures}

# keep_results <folder> [--resume]
# Keeps the results in a folder. `--resume` continues an interrupted run of the same code.
# A step that has ended is not run again, so its failure stands.
keep_results() {
  local hash
  results=$1
  hash=$({
    git rev-parse HEAD
    git diff HEAD
    git ls-files -z --others --exclude-standard | xargs -0r sha256sum
  } | sha256sum)
  if [ "$#" = 1 ]; then
    mkdir -p "$results"
    truncate --size 0 "$results"/{table,failures}
    echo "$hash" >"$results/hash"
  elif [ "${*:2}" != --resume ]; then
    echo "Unknown arguments: ${*:2}. The only option is --resume." >&2
    exit 2
  elif [ "$(cat "$results/hash" 2>/dev/null)" != "$hash" ]; then
    echo "$results holds no run of the code as it is now. Start a new run, without --resume." >&2
    exit 2
  fi
}

# Puts the pinned pnpm on the PATH once, so that each `npm run` need not look for it.
use_pinned_pnpm() {
  local pin
  pin=$(node -p 'require("./package.json").packageManager')
  PATH="$PWD/node_modules/.bin:$PWD/tools/node_modules/.bin:$(npm exec --yes --package="$pin" -- node -p process.env.PATH)"
}

# step <name> <command...>
step() {
  local name=$1 start=$SECONDS code=0 result=ok p=0 f=0 s=0 output=$work/output-$BASHPID
  shift
  if grep -qxF "$name" <(cut -f 1 "$results/table"); then return; fi
  printf '\n=== %s: %s\n' "$name" "$*"
  "$@" 2>&1 </dev/null | tee "$output" || code=$?
  if [ "$code" = 3 ] && [ -n "${is_benchmark-}" ]; then code=0 result='ok, missed a speed target'; fi

  local counts='^([0-9]+) passed, ([0-9]+) failed, ([0-9]+) skipped$'
  if [[ "$(grep -aE "$counts" "$output" | tail -n 1)" =~ $counts ]]; then
    p=${BASH_REMATCH[1]} f=${BASH_REMATCH[2]} s=${BASH_REMATCH[3]}
  elif [ "$code" = 0 ]; then
    p=1
  fi
  # A step also fails if it ran no test at all.
  if [ "$f" = 0 ] && { [ "$code" != 0 ] || [ $((p + s)) = 0 ]; }; then f=1; fi
  if [ "$f" != 0 ]; then
    result="FAILED (exit code $code)"
    remember_failure "$name" "$output"
  fi
  printf '%s\t%s\t%s\t%s\t%s\t%s\n' "$name" $((SECONDS - start)) "$p" "$f" "$s" "$result" \
    >>"$results/table"
  printf '=== %s: %s after %s s\n' "$name" "$result" $((SECONDS - start))
}

# A benchmark exits with 3 if its results were correct but slower than its target. That depends on
# the machine, so the table reports it and the run does not fail.
benchmark() { is_benchmark=1 step "$@"; }

# start_background <function>
# Runs the steps of the function at the lowest priority, on the CPU time that the next steps leave
# while they wait for timers and disks. So a background step must have no time limit, unless the
# next steps leave it a core. Until `finish_background`, no script installs or builds, which would
# replace files that are in use.
start_background() {
  export RSL_SKIP_SETUP=1
  (
    trap 'exit 130' INT
    renice --priority 19 --pid "$BASHPID" >/dev/null
    "$1"
  ) >"$work/background" 2>&1 &
  background_pid=$!
}

# Waits for the background steps, and prints their output.
finish_background() {
  wait "$background_pid"
  cat "$work/background"
  unset RSL_SKIP_SETUP
}

row() { printf '%-44s %7s %7s %7s %7s  %s\n' "$@"; }

# remember_failure <name> <output file>
# Failures are repeated at the end, because CI services often keep only the end of a long log.
remember_failure() {
  {
    printf '\n!!! %s\n' "$1"
    grep -aE -A 14 '^ *FAIL ' "$2" | head -n 60 || true
    tail -n 15 "$2"
  } | cut -c 1-300 >>"$results/failures"
}

finish() {
  local passed=0 failed=0 skipped=0 name t p f s result
  cat "$results/failures"
  echo
  row step seconds passed failed skipped result
  while IFS=$'\t' read -r name t p f s result; do
    row "$name" "$t" "$p" "$f" "$s" "$result"
    passed=$((passed + p)) failed=$((failed + f)) skipped=$((skipped + s))
  done <"$results/table"
  row 'total, and elapsed time' "$SECONDS" "$passed" "$failed" "$skipped" ''
  echo
  echo "$passed passed, $failed failed, $skipped skipped"
  [ "$failed" = 0 ] && [ "$passed" != 0 ]
}
