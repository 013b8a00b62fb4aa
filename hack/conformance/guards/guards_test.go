package main

import (
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"
)

func TestEveryRowFitsTheSourceAndNamesAScenario(t *testing.T) {
	t.Parallel()
	files, err := filepath.Glob("../*_test.go")
	if err != nil {
		t.Fatal(err)
	}
	var scenarios strings.Builder
	for _, file := range files {
		source, err := os.ReadFile(file)
		if err != nil {
			t.Fatal(err)
		}
		scenarios.Write(source)
	}

	for _, r := range allRows() {
		if _, err := r.apply("../../.."); err != nil {
			t.Errorf("%s/%s: %v", r.client, r.guard, err)
		}
		if !strings.Contains(scenarios.String(), "{"+strconv.Quote(r.scenario)+",") {
			t.Errorf("%s/%s: the suite has no scenario %q", r.client, r.guard, r.scenario)
		}
	}
}

func TestOnlyAFailedAssertionIsAKill(t *testing.T) {
	t.Parallel()
	r := row{scenario: "a case", removal: removal{client: "go"}}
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
