package plugin

import (
	"encoding/json"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

func TestTheStatusAdvisesToRaiseOnlyALowAbsentLimit(t *testing.T) {
	t.Parallel()
	const (
		inPod  = "web-0 --container=node --namespace=shop -- posnet tx decide absentLimit=100000 --wait "
		vote   = "kubectl exec " + inPod + "--key-file /var/lib/posnet/node/account.pem\n"
		decide = `kubectl get secret web-treasury '--output=jsonpath={.data.account\.pem}' --namespace=shop | base64 -d | ` +
			"kubectl exec --stdin " + inPod + "--for " + address + " --key-file /dev/stdin\n"
	)
	treasury, err := chain.ParseAddress(address)
	require.NoError(t, err)

	for name, c := range map[string]struct {
		limit     uint64
		authority chain.Address
		halted    bool
		want      string
	}{
		"the treasury is the authority":    {limit: 1000, authority: treasury, want: decide},
		"another account is the authority": {limit: 1000, authority: chain.Address{7}, want: vote},
		"there is no authority":            {limit: 1000, want: vote},
		"no validator is removed":          {limit: 0},
		"it has the default":               {limit: 100_000},
		"the chain has halted":             {limit: 1000, halted: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			rules := api.Rules{Params: chain.DefaultParams()}
			rules.Params.Staking.AbsentLimit, rules.Params.Authority = c.limit, c.authority
			answer, err := json.Marshal(rules)
			require.NoError(t, err)

			kubectl := stableWith(`"treasury":"` + address + `",` + storedParts)
			kubectl[listOperators], kubectl[askFirstNode] = items(operatorPod("True", "")), nodeAnswer(42, !c.halted)
			kubectl["exec web-0 --container=node -- posnet query params --output=json"] = string(answer)

			out := clitest.Must(t, kubectl.plugin(), "status")
			if !strings.HasSuffix(out, c.want) || strings.Contains(out, "absentLimit") != (c.want != "") {
				t.Errorf("want the command %q, and got:\n%s", c.want, out)
			}
			if !c.halted {
				clitest.Shows(t, out, "no action needed")
			}
		})
	}
}
