package e2e

import (
	"context"
	"fmt"
	"net"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/pkg/files/tokenfile"
)

// A clerk without a key proposes a payment, and the desk's pod is replaced. After the approval the desk sends the payment
// by itself, to an API that requires a token.
func TestADeclaredDeskKeepsARequestThroughARestartAndPaysItOnce(t *testing.T) {
	onlyInFull(t)
	parallel(t)
	needsLocalCluster(t)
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

	desk := n.deskClient("finance", n.url(0))
	desk.propose("invoice-1", payer, payee, "10")
	link := desk.waiting()
	n.typed(dir, "kubectl delete pod -l app.kubernetes.io/component=desk-finance")
	if after := desk.waiting(); link == "" || after != link {
		t.Fatalf("the desk has listed %q, and now lists %q", link, after)
	}

	approve := fmt.Sprintf(`"$0" tx approve %s --key-file %s`, link, keyFile)
	desk.run("the payment is approved", approve)
	desk.hasSentAll()
	desk.run("the approval is repeated", approve+" --wait")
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

// deskClient uses a desk from the command line.
type deskClient struct {
	t        *testing.T
	posnet   string
	url      string
	settings []string // variables, as NAME=VALUE
}

// deskClient takes the name of a declared desk, and the URL of a node that needs no token.
func (n *network) deskClient(name, node string) *deskClient {
	n.t.Helper()
	object := n.name + "-desk-" + name
	address := n.serviceAddress(object, 8060)
	host, _, err := net.SplitHostPort(address)
	must(n.t, err)

	d := &deskClient{t: n.t, posnet: n.posnet, url: "http://" + address}
	d.settings = []string{
		"POSNET_DESKS=" + d.url, "POSNET_DESK_TOKEN=" + n.firstToken(object), "POSNET_NODE=" + node,
		"NO_PROXY=" + host, "XDG_STATE_HOME=" + n.t.TempDir(),
	}
	return d
}

// run repeats an idempotent script while the desk starts, and returns its output. $0 is the program.
func (d *deskClient) run(what, script string) (out string) {
	d.t.Helper()
	eventually(d.t, what, func(ctx context.Context) (err error) {
		out, err = run(ctx, "env", append(d.settings, "bash", "-euo", "pipefail", "-c", script, d.posnet)...)
		return err
	})
	return strings.TrimSpace(out)
}

// propose takes an amount in POS.
func (d *deskClient) propose(name string, from, to chain.Address, amount string) {
	d.t.Helper()
	d.run(name+" is proposed", fmt.Sprintf(`"$0" tx transfer %s %s --asset POS --once %s --for %s --desk %s`, to, amount, name, from, d.url))
}

// waiting returns the links of the open requests, one on each line.
func (d *deskClient) waiting() string {
	d.t.Helper()
	return d.run("the desk lists its requests", `"$0" tx waiting -o json | jq -r '.requests[].link'`)
}

func (d *deskClient) hasSentAll() {
	d.t.Helper()
	d.run("the desk has sent all requests", `"$0" tx waiting -o json | jq -e '.requests | length == 0'`)
}

// firstToken reads a Secret with a list of tokens.
func (n *network) firstToken(name string) string {
	n.t.Helper()
	secret := &corev1.Secret{}
	must(n.t, n.api.Get(n.t.Context(), n.key(name), secret))
	return tokenfile.First(secret.Data["token"])
}
