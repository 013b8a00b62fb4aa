#!/usr/bin/env bash
# Prints the end of a test run, and fails if the run has failed: results.sh DIRECTORY
# Kinds of tests run side by side, so a failure may be hundreds of lines above the end of the output, which is often all that CI shows.
# The directory has, at any depth, NAME.json with the events of tests, and KIND.failed with the output of each kind that has failed.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

results="${1:?usage: results.sh DIRECTORY}"

# The lines with which gotestsum, Node.js and Python name a failed test.
FAILED_TEST='^ *(=== FAIL:|not ok|✖|FAIL:|ERROR:) '

# counted ACTION counts the tests that ended with an action, subtests too.
counted() {
  find "$results" -name '*.json' -exec cat {} + | grep '"Test":' | grep -c "\"Action\":\"$1\"" || true
}

# excerpt LOG prints what gotestsum has summarized about failures, or else the whole log.
excerpt() {
  sed -En '/^=== (Failed|Errors)$/,/^DONE /p' "$1" | grep . || cat "$1"
}

logs=()
while IFS= read -r log; do logs+=("$log"); done < <(find "$results" -name '*.failed' | sort)

for log in "${logs[@]}"; do
  printf -- '--- %s\n' "$(basename "$log" .failed)"
  excerpt "$log" | tail -n 60 | cut -c 1-1000
done
for log in "${logs[@]}"; do
  printf 'failed: %s\n' "$(basename "$log" .failed)"
  { grep -E "$FAILED_TEST" "$log" || true; } | awk '!seen[$0]++ && ++n <= 5 { print "  " $0 }'
done

failed="$(counted fail)"
((failed > 0)) || failed="${#logs[@]}" # a package that did not compile has no test to count
printf 'total: %d passed, %d failed, %d skipped\n' "$(counted pass)" "$failed" "$(counted skip)"
((${#logs[@]} == 0))
