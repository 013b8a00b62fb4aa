package plugin

import (
	"encoding/json"
	"fmt"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/declared"
	"github.com/posnet/posnet/hack/testing/golden"
	"github.com/posnet/posnet/hack/testing/require"
)

// screenLines is the height of a small terminal.
const screenLines = 24

// storedCondition is the JSON of a condition.
func storedCondition(kind, value, reason, message string) string {
	return fmt.Sprintf(`{"type":%q,"status":%q,"reason":%q,"message":%q,"lastTransitionTime":"2026-01-01T08:00:00Z"}`,
		kind, value, reason, message)
}

// stableWith is a cluster with a stable network of four validators. fields are further ones of its status.
func stableWith(fields string, conditions ...string) fakeKubectl {
	conditions = append([]string{
		storedCondition("Ready", "True", "Ready", "a transfer sent now becomes final"),
		storedCondition("Progressing", "False", "Stable", "nothing is in progress"),
	}, conditions...)
	validators := repeated(4, `{"ordinal":%d,"state":"Running","address":"`+address+`","stake":"1000","share":"25.00%%"}`)
	return fakeKubectl{listOperators: items(operatorPod("True", "")), list: items(fmt.Sprintf(
		`{"metadata":{"name":"web","namespace":"shop"},"status":{%s,"height":42,"validators":[%s],"conditions":[%s]}}`,
		fields, validators, strings.Join(conditions, ",")))}
}

// repeated joins n copies of a format, each with its number.
func repeated(n int, format string) string {
	var all []string
	for i := range n {
		all = append(all, fmt.Sprintf(format, i))
	}
	return strings.Join(all, ",")
}

const (
	storedReach = "the backup has blocks 1 to 40, the last of 2026-01-04T09:00:00Z"
	storedParts = `"backup":{"firstHeight":1,"height":40,"time":"2026-01-04T09:00:00Z","verifiedTime":"2026-01-04T03:00:00Z"},
		"webhooks":[{"name":"erp","state":"Current","height":42}],
		"clients":[{"name":"payroll","secret":"web-client-payroll"},{"name":"shop"}]`
)

func healthyCompany() fakeKubectl {
	return stableWith(storedParts+`,"exports":[{"name":"books","state":"Current","height":42}],
		"desks":[{"name":"finance","state":"Serving","url":"https://desk.example.com"}]`,
		storedCondition("BackedUp", "True", "BackedUp", storedReach),
		storedCondition("BooksCurrent", "True", "Current", "every export and webhook has the recent entries"),
		storedCondition("DesksReady", "True", "Ready", "every desk serves"),
		storedCondition("ClientsReady", "True", "Ready", "every client has a Secret whose token the nodes accept"),
		storedCondition("CertificatesReady", "True", "CertificateValid", "the certificate of Secret tls is valid until 2026-04-01T00:00:00Z"))
}

func failingCompany() fakeKubectl {
	return stableWith(storedParts+`,"warning":"BackupFailing,ExportFailing,DeskFailing,ClientsFailing",
		"exports":[{"name":"books","state":"Failing","height":12,"lagSeconds":90,"message":"the database refuses the password"}],
		"desks":[{"name":"finance","state":"Failing","url":"https://desk.example.com","message":"ConfigMap payees does not exist"}]`,
		storedCondition("BackedUp", "False", "Failing", "the writer stores no blocks: access denied; "+storedReach),
		storedCondition("BooksCurrent", "False", "Failing", "export books: the database refuses the password"),
		storedCondition("DesksReady", "False", "Failing", "desk finance: ConfigMap payees does not exist"),
		storedCondition("ClientsReady", "False", "ObjectRefused", "a request to the API server fails: exceeded quota"))
}

func TestStatusShowsEveryPartOnOneScreen(t *testing.T) {
	t.Parallel()
	largest := stableWith(fmt.Sprintf(`"exports":[%s],"webhooks":[%s,{"name":"erp","state":"Behind"}],"desks":[%s],"clients":[%s]`,
		repeated(8, `{"name":"books-%d","state":"Current"}`), repeated(15, `{"name":"hook-%d","state":"Failing","message":"status 500"}`),
		repeated(8, `{"name":"desk-%d","state":"Serving"}`), repeated(30, `{"name":"app-%d"}`)),
		storedCondition("BackedUp", "False", "NotConfigured", "the operator backs up no blocks"),
		storedCondition("BooksCurrent", "False", "Failing", "webhook hook-0: status 500"),
		storedCondition("ClientsReady", "True", "Ready", ""))

	for name, kubectl := range map[string]fakeKubectl{"healthy": healthyCompany(), "failing": failingCompany(), "largest": largest} {
		out := clitest.Must(t, kubectl.plugin(), "status")
		golden.Check(t, filepath.Join("testdata", "status-"+name+".golden"), out)
		if lines := strings.Count(out, "\n"); lines > screenLines {
			t.Errorf("%s: the status has %d lines", name, lines)
		}
	}
}

func TestTheJSONOfStatusHasEveryPart(t *testing.T) {
	t.Parallel()
	var got status
	require.NoError(t, json.Unmarshal([]byte(clitest.Must(t, failingCompany().plugin(), "status", "-o", "json")), &got))

	hasAll := len(got.Exports) == 1 && len(got.Webhooks) == 1 && len(got.Desks) == 1 && len(got.Clients) == 2
	if !hasAll || !strings.Contains(got.Warning, "DeskFailing") || got.Backup.VerifiedTime.IsZero() {
		t.Errorf("the JSON has %+v", got)
	}
}

func TestStatusShowsEveryDeclaredConditionThatFails(t *testing.T) {
	t.Parallel()
	for _, kind := range declared.Conditions(t, "../../../..") {
		kubectl := stableWith(`"reason":"Stable"`, storedCondition(kind, "False", "Broken", "this is the cause"))
		clitest.Shows(t, clitest.Must(t, kubectl.plugin(), "status"), "this is the cause", "troubleshooting.md#broken")
	}
}
