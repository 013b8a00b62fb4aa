package plugin

import (
	"fmt"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/clitest"
)

const (
	listOwnOperators = "get pods --output=json " + operatorSelector
	listOperators    = listOwnOperators + " --all-namespaces"
	listNodes        = "get pods --output=json " + nodeSelector + "web"
	askFirstNode     = "exec web-0 --container=node -- posnet query validators --output=json"
	readyNode        = `{"metadata":{"name":"web-%d"},"status":{"conditions":[{"type":"Ready","status":"True"}]}}`
)

// operatorPod is a pod in the namespace shop, whose container has these fields.
func operatorPod(ready, fields string) string {
	return fmt.Sprintf(`{"metadata":{"namespace":"shop"},"spec":{"containers":[{%s}]},
		"status":{"conditions":[{"type":"Ready","status":%q}]}}`, fields, ready)
}

func nodeAnswer(height int, online bool) string {
	return fmt.Sprintf(`{"height":%d,"totalStake":"9","validators":[{"address":%q,"stake":"9","online":%t}]}`,
		height+1, address, online)
}

func TestStatusNeverPresentsAnOldRecordAsLive(t *testing.T) {
	t.Parallel()
	const runbook = "#posnetoperatordown"
	record := stableWith(`"heightTime":"2020-01-01T00:00:00Z",` + storedParts)[list]
	for name, c := range map[string]struct {
		kubectl fakeKubectl
		want    []string
	}{
		"the record is still right": {
			fakeKubectl{list: record, listOperators: items(), askFirstNode: nodeAnswer(42, true)},
			[]string{"NOT running", "yes: web-0", "was True", "was Current", "Online (recorded as Running)", runbook},
		},
		"the chain has halted": {
			fakeKubectl{list: record, listOperators: items(), askFirstNode: nodeAnswer(42, false)},
			[]string{"NOT running", "NO: web-0", "Offline (recorded as Running)", runbook},
		},
		"a validator is behind": {
			fakeKubectl{
				list: record, listOperators: items(),
				askFirstNode: strings.Replace(nodeAnswer(42, false), `"online"`, `"trailing":true,"online"`, 1),
			},
			[]string{"NO: web-0", "Behind (recorded as Running)", "cannot vote before it has caught up"},
		},
		"no node answers": {
			fakeKubectl{list: record, listOperators: items()},
			[]string{"NOT running", "no node has reported", "Unknown (recorded as Running)", runbook},
		},
		"there is no status": {
			fakeKubectl{
				list: items(`{"metadata":{"name":"web"}}`), listOperators: items(),
				listNodes: items(repeated(1, readyNode)), askFirstNode: nodeAnswer(7, true),
			},
			[]string{"NOT running", "no operator has written", "7, from web-0", "PodReady", runbook},
		},
		"the operator hangs": {
			fakeKubectl{list: record, listOperators: items(operatorPod("True", "")), askFirstNode: nodeAnswer(99, true)},
			[]string{"OUTDATED: it ends at height 42", runbook},
		},
		"a tenant finds no quorum": {
			fakeKubectl{list: record, askFirstNode: nodeAnswer(42, false)},
			[]string{"OUTDATED: web-0 sees no quorum", runbook},
		},
		"a viewer finds a pod missing": {
			fakeKubectl{list: record, listNodes: items(repeated(3, readyNode))},
			[]string{"web-3 has changed", "PodMissing (recorded as Running)", runbook},
		},
		"a viewer cannot tell": {
			fakeKubectl{list: record, listNodes: items(repeated(4, readyNode))},
			[]string{"may not be running", "not live", "recorded at 2020-01-01"},
		},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			out := clitest.Must(t, c.kubectl.plugin(), "status")
			clitest.Shows(t, out, c.want...)
			if strings.Contains(out, "becomes final") {
				t.Errorf("the status promises finality:\n%s", out)
			}
		})
	}
}

func TestTheOldRecordOfAQuietChainIsCurrentUntilItMissesABlock(t *testing.T) {
	t.Parallel()
	const askBlock = "exec web-0 --container=node -- posnet query block 43 --output=json"
	for year, want := range map[string]bool{"2020": true, "2100": false} {
		kubectl := fakeKubectl{
			list:          stableWith(`"heightTime":"2020-01-01T00:00:00Z",` + storedParts)[list],
			listOperators: items(operatorPod("True", "")),
			askFirstNode:  nodeAnswer(43, true),
			askBlock:      `{"time":"` + year + `-01-02T00:00:00.000Z"}`,
		}
		if out := clitest.Must(t, kubectl.plugin(), "status"); strings.Contains(out, "OUTDATED") != want {
			t.Errorf("with a next block in %s, want outdated to be %t:\n%s", year, want, out)
		}
	}
}

func TestOnlyAReadyOperatorOfTheNamespaceCounts(t *testing.T) {
	t.Parallel()
	const own = `"args":["--watch-namespaces=$(OWN)"],
		"env":[{"name":"OWN","valueFrom":{"fieldRef":{"fieldPath":"metadata.namespace"}}}]`
	for _, c := range []struct {
		allowed, ready, container string
		want                      operatorState
	}{
		{listOperators, "False", "", operatorDown},
		{listOperators, "True", `"args":["--watch-namespaces=bank,shop"]`, operatorRunning},
		{listOperators, "True", `"args":["--watch-namespaces","bank"]`, operatorDown},
		{listOperators, "True", `"env":[{"name":"POSNET_OPERATOR_WATCH_NAMESPACES","value":"bank"}]`, operatorDown},
		{listOwnOperators, "True", own, operatorRunning},
		{listOwnOperators, "False", own, operatorUnknown},
	} {
		kubectl := fakeKubectl{list: items(web), c.allowed: items(operatorPod(c.ready, c.container))}
		clitest.Shows(t, clitest.Must(t, kubectl.plugin(), "status", "-o", "json"), fmt.Sprintf(`"operator": %q`, c.want))
	}
}

func TestStatusComparesVersionsWithoutAccessToTheOperator(t *testing.T) {
	t.Parallel()
	for operator, want := range map[string]string{
		"v0.10.0": "1 of 3 nodes behind the operator's v0.10.0",
		"0.11.0":  "2 of 3 nodes behind",
		"v0.9.0":  "1 of 3 nodes not on",
		"dev":     "2 of 3 nodes not on",
	} {
		kubectl := fakeKubectl{list: items(`{"status":{"image":"posnet:new","operatorVersion":"` + operator + `",
			"validators":[{"version":"v0.9.0"},{"ordinal":1},{"ordinal":2,"version":"v0.10.0"}]}}`)}
		clitest.Shows(t, clitest.Must(t, kubectl.plugin(), "status"), want, "posnet:new", "v0.9.0", "v0.10.0")
		clitest.Shows(t, clitest.Must(t, kubectl.plugin(), "status", "-o", "json"), `"version": "v0.9.0"`)
	}
}
