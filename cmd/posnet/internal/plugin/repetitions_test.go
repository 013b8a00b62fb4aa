package plugin

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/clitest"
)

func TestStatusPrintsALongMessageOnce(t *testing.T) {
	t.Parallel()
	const said = "not heard since the start: pos13p06d…dpd3 (4000 POS), pos13r8pf…pr89 (4000 POS)"
	joining := strings.ReplaceAll(`{"metadata":{"name":"web","namespace":"shop"},"status":{"conditions":[
		{"type":"Ready","status":"False","reason":"NotAvailable","message":"NoQuorum: too few take part (validators 0 and 1: SAID)"},
		{"type":"Available","status":"False","reason":"NoQuorum","message":"too few take part (validators 0 and 1: SAID)"},
		{"type":"Progressing","status":"True","reason":"WaitingForPods","message":"waiting for pods (validator 0: SAID)"}],
		"validators":[{"ordinal":0,"state":"Running","message":"SAID"},{"ordinal":1,"state":"Running","message":"SAID"}]}}`, "SAID", said)
	kubectl := fakeKubectl{list: items(joining)}

	text := clitest.Must(t, kubectl.plugin(), "status")
	if strings.Count(text, said) != 1 || !strings.Contains(text, "waiting for pods (validator 0: see above)") {
		t.Errorf("the output is\n%s", text)
	}
	if n := strings.Count(clitest.Must(t, kubectl.plugin(), "status", "-o", "json"), said); n != 5 {
		t.Errorf("the JSON has the message %d times, want all 5", n)
	}
}

// An outdated record omits the message of Ready, which quotes that of Available.
func TestStatusRefersOnlyToAMessageThatItHasPrinted(t *testing.T) {
	t.Parallel()
	const said = "the quorum lacks pos13p06d…dpd3 (owner initech): bring them back if you can"
	halted := strings.ReplaceAll(`{"metadata":{"name":"web","namespace":"shop"},"status":{"conditions":[
		{"type":"Ready","status":"False","reason":"NotAvailable","message":"NoQuorum: SAID"},
		{"type":"Available","status":"False","reason":"NoQuorum","message":"SAID"}]}}`, "SAID", said)

	for state, operators := range map[string]string{"running": items(operatorPod("True", "")), "down": items()} {
		kubectl := fakeKubectl{list: items(halted), listOperators: operators}
		if text := clitest.Must(t, kubectl.plugin(), "status"); strings.Count(text, said) != 1 {
			t.Errorf("the operator is %s, and the output is\n%s", state, text)
		}
	}
}

// Operators up to 0.3.0 recorded the declared stake for a pod that had none.
func TestStatusShowsNoStakeThatTheLiveSetLacks(t *testing.T) {
	t.Parallel()
	kubectl := reachable()
	kubectl[list] = items(strings.Replace(web, `"state":"Unreachable"`, `"state":"Unreachable","stake":"1500","share":"60.00%"`, 1))
	if text := clitest.Must(t, kubectl.plugin(), "status"); strings.Contains(text, "1500") || strings.Contains(text, "60.00") {
		t.Errorf("the output is\n%s", text)
	}
}
