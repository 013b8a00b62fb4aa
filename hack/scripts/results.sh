#!/usr/bin/env bash
# Summarizes a test run, and fails if the run has failed: results.sh DIRECTORY...
# Kinds of tests run side by side, so a failure may be hundreds of lines above the end of the output, which is often all that CI shows.
# The directories have, at any depth, NAME.json with the events of tests, KIND.failed with the output of each kind that has failed,
# KIND.time with its row of the table of times, and left-out with a line for each thing that the scripts have not run.
# REPEAT is the command to suggest after a failure.
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

results=("$@")
[[ -d "${1:-}" ]] || die "usage: results.sh DIRECTORY..., absolute or relative to the repository"

# The lines with which gotestsum, Node.js and Python begin and end the report of a failed test.
FAILURE_BEGINS='^ *(=== FAIL:|not ok|✖|FAIL:|ERROR:) [^ ]'
FAILURE_ENDS='^(DONE |Ran [0-9]| *[.][.][.]$)'

# events prints the action, package, test and message of each result and each message of a test, separated by tabs.
# It does without jq, which make test does not require.
events() {
  find "${results[@]}" -name '*.json' -exec grep -ahE '"Action":"(pass|fail|skip)"|"Output":" +[^ ]+:[0-9]+: ' {} + |
    awk '
      function field(name, text) {
        if (!match($0, "\"" name "\":\"([^\"\\\\]|\\\\.)*\"")) return ""
        text = substr($0, RSTART + length(name) + 4, RLENGTH - length(name) - 5)
        sub(/\\n$/, "", text)
        gsub(/\\"/, "\"", text)
        return text
      }
      field("Test") != "" { print field("Action") "\t" field("Package") "\t" field("Test") "\t" field("Output") }' || true
}

# outcomes prints one line for each test and subtest: its result, its name, and the reason if it was skipped, which is its last message.
# Several kinds may run a test. It has failed if it failed in any, and is skipped only if none has run it.
outcomes() {
  events | awk -F '\t' '
    { test = $2 FS $3 }
    $1 == "output" { message[test] = $4; sub(/^ +[^ ]+:[0-9]+: /, "", message[test]); next }
    $1 == "skip" && message[test] != "" { reason[test] = message[test] }
    $1 == "fail" || !(test in result) || result[test] == "skip" { result[test] = $1; name[test] = $3 }
    { delete message[test] }
    END { for (test in result) print result[test] FS name[test] FS (test in reason ? reason[test] : "no reason given") }'
}

# counted RESULT counts the test functions with a result. Subtests do not count.
counted() { awk -F '\t' -v result="$1" '$1 == result && $2 !~ /\// { n++ } END { print n + 0 }' <<<"$tests"; }

# skipped_tests prints a line for each reason, the most frequent first, with the number of its tests and the first three names.
skipped_tests() {
  LC_ALL=C sort <<<"$tests" | awk -F '\t' '
    $1 == "skip" && ++count[$3] <= 3 { names[$3] = names[$3] (count[$3] > 1 ? ", " : "") $2 }
    END {
      for (why in count) printf "%5d  %.120s (%s%s)\n", count[why], why, names[why], (count[why] > 3 ? ", ..." : "")
    }' | LC_ALL=C sort -k 1,1nr -k 2
}

# left_out_lines prints the files left-out in a fixed order.
left_out_lines() {
  local file
  find "${results[@]}" -name left-out | LC_ALL=C sort -r | while IFS= read -r file; do cat "$file"; done
}

# section TITLE TEXT prints both, unless the text is empty.
section() {
  if [[ -n "$2" ]]; then printf '%s\n%s\n' "$1" "$2"; fi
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

tests="$(outcomes)"
section "kind           result   wall s   CPU s  commit" "$(find "${results[@]}" -name '*.time' -exec cat {} + | LC_ALL=C sort)"
section "skipped tests and subtests, by reason:" "$(skipped_tests)"
section "left out by the scripts:" "$(left_out_lines | awk '!seen[$0]++ { print "  " $0 }')"

logs=()
while IFS= read -r log; do logs+=("$log"); done < <(find "${results[@]}" -name '*.failed' | sort)

for log in "${logs[@]}"; do
  printf -- '--- %s\n' "$(basename "$log" .failed)"
  { failures "$log" || tail -n 40 "$log"; } | cut -c 1-1000
done
for log in "${logs[@]}"; do
  printf 'failed: %s\n' "$(basename "$log" .failed)"
  grep -aE -m 5 "$FAILURE_BEGINS" "$log" | sed 's/^/  /' || true
done
if ((${#logs[@]})) && [[ -n "${REPEAT:-}" ]]; then echo "to repeat only these kinds: $REPEAT"; fi

failed="$(counted fail)"
((failed > 0)) || failed="${#logs[@]}" # a package that did not compile has no test to count
printf 'total: %d passed, %d failed, %d skipped\n' "$(counted pass)" "$failed" "$(counted skip)"
((${#logs[@]} == 0))
