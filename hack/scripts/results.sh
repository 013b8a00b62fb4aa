#!/usr/bin/env bash
# Summarizes a test run, and fails if the run has failed: results.sh DIRECTORY...
# It prints each failure in full, and then one screen: the kinds, what this machine lacks, how to repeat a failure, and the totals.
# The directories have, at any depth, NAME.json with the events of tests, KIND.failed with the output of each kind that has failed,
# and KIND.time with its row of the table of times. The files left-out and only-in-test-all list what the scripts have not run.
#   COMMAND       is the command that has run, without KINDS
#   SKIPPED_LIST  is the file that gets the skipped tests
#   REMINDER      is a line for the last screen
source "$(dirname "${BASH_SOURCE[0]}")/lib.sh"

results=("$@")
[[ -d "${1:-}" ]] || die "usage: results.sh DIRECTORY..., absolute or relative to the repository"
COMMAND="${COMMAND:-make test}"
SKIPPED_LIST="${SKIPPED_LIST:-$1/skipped.txt}"

# The lines with which gotestsum, Node.js and Python begin and end the report of a failure.
FAILURE_BEGINS='^ *(=== FAIL:|✖|FAIL:|ERROR:) [^ ]|^=== Errors'
FAILURE_ENDS='^(DONE |Ran [0-9]| *(✔|﹣|ℹ) )'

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

# skipped_tests prints each reason, and below it the tests and subtests that were skipped for it.
skipped_tests() {
  LC_ALL=C sort -t $'\t' -k 3 -k 2 <<<"$tests" | awk -F '\t' '
    $1 == "skip" { if (!seen[$3]++) print "  " $3; print "    " $2 }'
}

# missing_programs prints the reasons that require.Unavailable has given, each with the number of its tests.
missing_programs() {
  awk -F '\t' '
    $1 == "skip" && sub(/^missing here: /, "", $3) { count[$3]++ }
    END { for (why in count) printf "  %s (%d skipped)\n", why, count[why] }' <<<"$tests" | LC_ALL=C sort
}

# lines_of NAME prints the lines of the files with that name, indented, each once, and in a fixed order.
lines_of() {
  local file
  find "${results[@]}" -name "$1" | LC_ALL=C sort -r | while IFS= read -r file; do cat "$file"; done |
    awk '!seen[$0]++ { print "  " $0 }'
}

# section TITLE TEXT prints both, unless the text is empty.
section() {
  if [[ -n "$2" ]]; then printf '%s\n%s\n' "$1" "$2"; fi
}

# failures LOG prints the reports of the failed tests, and the errors of the scripts. It fails if the log has no report.
failures() {
  grep -aqE "$FAILURE_BEGINS" "$1" || return
  tr -d '\000' <"$1" | awk -v begins="$FAILURE_BEGINS" -v ends="$FAILURE_ENDS" '
    $0 ~ begins { inside = 1 }
    $0 ~ ends { inside = 0 }
    (inside && NF) || /^error: /'
}

# repeat_commands KIND LOG prints a command for each of the first five Go tests that have failed, or else one for the kind.
repeat_commands() {
  tr -d '\000' <"$2" | awk -v kind="$1" -v whole="$COMMAND KINDS=$1" '
    /^=== FAIL: / && $4 ~ /^(Test|Fuzz|Example)/ {
      # A subtest may depend on those before it, except for the many scenarios of conformance, which come before their parents.
      if (kind != "conformance") sub(/\/.*/, "", $4)
      gsub(/[^A-Za-z0-9_\/-]/, ".", $4)
      for (earlier in seen) if (index(earlier, $3 SUBSEP $4 "/") == 1) next
      if (seen[$3, $4]++ || ++found > 5) next
      print "  " (kind == "unit" ? "make unit PKG=./" $3 : whole) " RUN=" $4
    }
    END { if (!found || found > 5) print "  " whole }'
}

tests="$(outcomes)"
{
  section "only in make test-all:" "$(lines_of only-in-test-all)"
  section "skipped tests and subtests, by reason:" "$(skipped_tests)"
} >"$SKIPPED_LIST"

logs=()
while IFS= read -r log; do logs+=("$log"); done < <(find "${results[@]}" -name '*.failed' | sort)
for log in "${logs[@]}"; do
  printf -- '--- %s\n' "$(basename "$log" .failed)"
  failures "$log" || cat "$log"
done

section "kind           result   wall s   CPU s  commit" "$(find "${results[@]}" -name '*.time' -exec cat {} + | LC_ALL=C sort)"
section "not tested on this machine:" "$(lines_of left-out && missing_programs)"
if [[ -s "$SKIPPED_LIST" ]]; then echo "the skipped tests are listed in $SKIPPED_LIST"; fi
for log in "${logs[@]}"; do
  kind="$(basename "$log" .failed)"
  section "failed: $kind. To repeat:" "$(repeat_commands "$kind" "$log")"
done
if ((${#logs[@]})); then echo "to repeat all failed kinds: $COMMAND KINDS=failed"; fi
if [[ -n "${REMINDER:-}" ]]; then echo "$REMINDER"; fi

failed="$(counted fail)"
((failed > 0)) || failed="${#logs[@]}" # a package that did not compile has no test to count
printf 'total: %d passed, %d failed, %d skipped\n' "$(counted pass)" "$failed" "$(counted skip)"
((${#logs[@]} == 0))
