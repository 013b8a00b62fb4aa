package e2e

import (
	"context"
	"fmt"
	"net"
	"os"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/tokenfile"
)

// A clerk without a key proposes a payment, and the desk's pod is replaced. After the approval the desk sends the payment
// by itself, to an API that requires a token.
func TestADeclaredDeskKeepsARequestThroughARestartAndPaysItOnce(t *testing.T) {
	onlyInFull(t)
	t.Parallel()
	if os.Getenv("POSNET_E2E_LOCALKUBE") == "" {
		t.Skip("sends tokens to a Service, since the API server's proxy drops them: CLUSTER=embedded")
	}
	e := cluster(t)
	s := small(t, v1alpha1.DeleteData)
	s.Name = "web" // as in the manual
	s.Spec.API.RequireToken = true
	n := e.apply(t, e.namespace(t), s)
	n.ready()
	n.token = n.firstToken("web-api-token")
	faucet, keyFile := n.faucet()
	payer, payee := chain.Address(faucet.Public()), chain.Address(keys.FromSeed([32]byte{7}).Public())
	validator := n.pods()[0]

	dir := t.TempDir()
	n.typed(dir, fmt.Sprintf(`printf 'name,address\nMill,%s\n' > book.csv; kubectl create configmap payees --from-file=book.csv`, payee))
	n.edit(func(o *v1alpha1.PoSNetwork) {
		accounts := []v1alpha1.AccountAddress{v1alpha1.AccountAddress(payer.String())}
		o.Spec.Desks = []v1alpha1.DeskSpec{{Name: "finance", Accounts: accounts, AddressBookConfigMap: "payees"}}
	})
	n.condition(v1alpha1.ConditionDesksReady, metav1.ConditionTrue)

	service := &corev1.Service{}
	must(t, n.api.Get(t.Context(), n.key("web-desk-finance"), service))
	desk := "http://" + net.JoinHostPort(service.Spec.ClusterIP, "8060")
	settings := []string{
		"POSNET_DESKS=" + desk, "POSNET_DESK_TOKEN=" + n.firstToken("web-desk-finance"), "POSNET_NODE=" + n.url(0),
		"NO_PROXY=" + service.Spec.ClusterIP, "XDG_STATE_HOME=" + dir,
	}
	// atDesk repeats a command while the desk starts. Each of them is idempotent.
	atDesk := func(what, script string) (out string) {
		eventually(t, what, func(ctx context.Context) (err error) {
			out, err = run(ctx, "env", append(settings, "bash", "-euo", "pipefail", "-c", script, n.posnet)...)
			return err
		})
		return strings.TrimSpace(out)
	}
	const waiting = `"$0" tx waiting -o json | jq -r '.requests[].link'`
	propose := fmt.Sprintf(`"$0" tx transfer %s 10 --once invoice-1 --for %s --desk %s`, payee, payer, desk)

	atDesk("the payment is proposed", propose)
	link := atDesk("the desk lists it", waiting)
	n.typed(dir, "kubectl delete pod -l app.kubernetes.io/component=desk-finance")
	if after := atDesk("the next pod answers", waiting); link == "" || after != link {
		t.Fatalf("the desk has listed %q, and now lists %q", link, after)
	}

	approve := fmt.Sprintf(`"$0" tx approve %s --key-file %s`, link, keyFile)
	atDesk("the payment is approved", approve)
	atDesk("the desk has sent it", `"$0" tx waiting -o json | jq -e '.requests | length == 0'`)
	atDesk("the approval is repeated", approve+" --wait")
	account, err := n.node(0).Account(t.Context(), payee, false)
	must(t, err)
	if uint64(account.Balance) != pos(t, "10") {
		t.Errorf("the payee has %d units, want 10 POS", account.Balance)
	}

	n.typed(dir, scripts(t, "troubleshooting.md", "## Desks")[0])
	if now := n.pods()[0]; now != validator {
		t.Errorf("the validator was %q, and is %q", validator, now)
	}
}

// firstToken reads a Secret with a list of tokens.
func (n *network) firstToken(name string) string {
	n.t.Helper()
	secret := &corev1.Secret{}
	must(n.t, n.api.Get(n.t.Context(), n.key(name), secret))
	return tokenfile.First(secret.Data["token"])
}
