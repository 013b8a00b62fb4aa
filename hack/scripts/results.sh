#!/usr/bin/env bash
# Summarizes a test run, and fails if the run has failed: results.sh DIRECTORY
# Kinds of tests run side by side, so a failure may be hundreds of lines above the end of the output, which is often all that CI shows.
# The directory has, at any depth, NAME.json with the events of tests, and KIND.failed with the output of each kind that has failed.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

results="${1:-}"
[[ -d "$results" ]] || die "usage: results.sh DIRECTORY, absolute or relative to the repository"

# The lines with which gotestsum, Node.js and Python begin and end the report of a failed test.
FAILURE_BEGINS='^ *(=== FAIL:|not ok|✖|FAIL:|ERROR:) [^ ]'
FAILURE_ENDS='^(DONE |Ran [0-9]| *[.][.][.]$)'

# counted ACTION counts the tests that ended with an action, subtests too.
counted() {
  find "$results" -name '*.json' -exec cat {} + | grep '"Test":' | grep -c "\"Action\":\"$1\"" || true
}

# failures LOG prints the reports of the first five failed tests, or fails if the log has none. It omits the middle of a long report:
# a panic has its cause at the start, an assertion at the end.
failures() {
  tr -d '\000' <"$1" | awk -v begins="$FAILURE_BEGINS" -v ends="$FAILURE_ENDS" '
    function flush(i) {
      for (i = 1; i <= n; i++) if (i <= 10 || i > n - 10) print line[i]; else if (i == 11) print "    [" n - 20 " lines omitted]"
      n = inside = 0
    }
    $0 ~ begins { flush(); inside = ++found <= 5 }
    $0 ~ ends { flush() }
    inside && NF { line[++n] = $0 }
    END { flush(); exit !found }'
}

logs=()
while IFS= read -r log; do logs+=("$log"); done < <(find "$results" -name '*.failed' | sort)

for log in "${logs[@]}"; do
  printf -- '--- %s\n' "$(basename "$log" .failed)"
  { failures "$log" || tail -n 40 "$log"; } | cut -c 1-1000
done
for log in "${logs[@]}"; do
  printf 'failed: %s\n' "$(basename "$log" .failed)"
  grep -aE -m 5 "$FAILURE_BEGINS" "$log" | sed 's/^/  /' || true
done

failed="$(counted fail)"
((failed > 0)) || failed="${#logs[@]}" # a package that did not compile has no test to count
printf 'total: %d passed, %d failed, %d skipped\n' "$(counted pass)" "$failed" "$(counted skip)"
((${#logs[@]} == 0))
