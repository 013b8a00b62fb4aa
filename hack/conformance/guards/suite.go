package guards

import (
	"cmp"
	"context"
	"fmt"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"strings"
)

// defaultPatience is shorter than the suite's, because a client without a guard may wait until its deadline.
const defaultPatience = "20s"

// suite is the path of the compiled conformance suite.
type suite string

func buildSuite(ctx context.Context, dir string) (suite, error) {
	program := filepath.Join(dir, "conformance.test")
	return suite(program), execute(ctx, "go", "test", "-c", "-o", program, "./hack/conformance")
}

func variableOf(client string) string { return "POSNET_CONFORMANCE_" + strings.ToUpper(client) }

func intactCommand(client string) string { return os.Getenv(variableOf(client)) }

// runIntact runs the scenarios of the rows with all guards in place, and returns the output by client.
func (s suite) runIntact(ctx context.Context, rows []row) map[string]output {
	scenarios := map[string][]string{}
	for _, r := range rows {
		scenarios[r.client] = append(scenarios[r.client], r.scenario)
	}

	outputs := map[string]output{}
	for client, names := range scenarios {
		outputs[client] = s.run(ctx, client, intactCommand(client), names...)
	}
	return outputs
}

// run runs some scenarios for one build of a client.
func (s suite) run(ctx context.Context, client, command string, scenarios ...string) output {
	var names []string
	for _, scenario := range scenarios {
		names = append(names, regexp.QuoteMeta(testName(scenario)))
	}
	pattern := fmt.Sprintf("^TestScenarios$/^%s$/^(%s)$", client, strings.Join(names, "|"))

	cmd := exec.CommandContext(ctx, string(s), "-test.v", "-test.timeout=30m", "-test.parallel=4", "-test.run="+pattern)
	cmd.Env = append(os.Environ(),
		variableOf(client)+"="+command,
		"POSNET_CONFORMANCE_PATIENCE="+cmp.Or(os.Getenv("POSNET_CONFORMANCE_PATIENCE"), defaultPatience),
	)
	printed, err := cmd.CombinedOutput()
	if len(printed) == 0 {
		return output(fmt.Sprint(err))
	}
	return output(printed)
}

func testName(scenario string) string { return strings.ReplaceAll(scenario, " ", "_") }

// output is what the suite has printed.
type output string

var (
	// assertionLine is a message of a test. The journal of a failed test follows its assertions.
	assertionLine = regexp.MustCompile(`(?m)^\s+\w+_test\.go:\d+: (.*)$`)
	// crash is a sign that a replacement has broken the client. A driver may report an exception as a result.
	crash = regexp.MustCompile(`.*(crashed|panic:|(Attribute|Name|Type)Error|is not defined|is not a function|Cannot read).*`)
)

// reports tells whether the scenario of a row has ended with PASS, FAIL or SKIP.
func (o output) reports(result string, r row) bool {
	return strings.Contains(string(o), fmt.Sprintf("--- %s: TestScenarios/%s/%s (", result, r.client, testName(r.scenario)))
}

// failedAssertion returns the first assertion that has failed, or why the run does not count as a kill.
func (o output) failedAssertion(r row) (string, error) {
	assertion := assertionLine.FindStringSubmatch(string(o))
	switch {
	case crash.MatchString(string(o)):
		return "", fmt.Errorf("the replacement breaks the client: %s", strings.TrimSpace(crash.FindString(string(o))))
	case o.reports("PASS", r):
		return "", fmt.Errorf("survived: %q passes without the guard", r.scenario)
	case !o.reports("FAIL", r) || assertion == nil:
		return "", fmt.Errorf("%q was skipped or did not run: %s", r.scenario, o.lastLine())
	}
	return assertion[1], nil
}

func (o output) lastLine() string {
	text := strings.TrimSpace(string(o))
	return text[strings.LastIndex(text, "\n")+1:]
}
