package guards

import "testing"

func TestEveryRowFitsTheSource(t *testing.T) {
	t.Parallel()
	for _, r := range allRows() {
		if _, err := r.apply("../../.."); err != nil {
			t.Errorf("%s/%s: %v", r.client, r.guard, err)
		}
	}
}

func TestOnlyAFailedAssertionIsAKill(t *testing.T) {
	t.Parallel()
	r := row{scenario: "a case", client: "go"}
	ended := func(message, result string) output {
		return output("    names_test.go:7: " + message + "\n    --- " + result + ": TestScenarios/go/a_case (0.10s)\n")
	}

	if got, err := ended("got paid", "FAIL").failedAssertion(r); got != "got paid" || err != nil {
		t.Errorf("got %q and %v, want the assertion", got, err)
	}
	for name, printed := range map[string]output{
		"passed":           ended("a note", "PASS"),
		"skipped":          ended("the machine is too slow", "SKIP"),
		"crashed":          ended("got crashed", "FAIL"),
		"undefined name":   ended("got refused: fee is not defined", "FAIL"),
		"no nodes":         "start the nodes: timeout\n",
		"another scenario": "    names_test.go:7: got paid\n    --- FAIL: TestScenarios/go/a_case_too (0.10s)\n",
	} {
		if _, err := printed.failedAssertion(r); err == nil {
			t.Errorf("%s counts as a kill", name)
		}
	}
}
