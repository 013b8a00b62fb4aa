package e2e

import (
	"context"
	"errors"
	"fmt"
	"path/filepath"
	"slices"
	"strings"
	"sync/atomic"
	"testing"

	appsv1 "k8s.io/api/apps/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	payments "github.com/posnet/posnet/client"
	"github.com/posnet/posnet/hack/testing/pgtest"
	"github.com/posnet/posnet/node/chain"
	nodeclient "github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/pkg/pause"
)

// protocolSwitch is the part of [TestUpgradeFromTheLastRelease] in which a network with a backup, an export and a desk
// switches to version 4, while the command line of the last release pays.
type protocolSwitch struct {
	outside *drill
	db      *pgtest.Server

	deskPods []string     // before the upgrade of the nodes
	rounds   atomic.Int64 // of releasedRound that have succeeded
	stop     func()       // lets the present round end
}

var switchPayee = chain.Address(keys.FromSeed([32]byte{9}).Public())

// releasedRound pays 1 POS directly, and 1 POS through the desk. It can be repeated. $0 is the program.
const releasedRound = `pay=("$0" tx transfer "$PAYEE" 1 --asset POS)
"${pay[@]}" --once "direct-$1" --memo "direct-$1" --key-file "$KEY" --wait
"${pay[@]}" --once "request-$1" --memo "request-$1" --for "$PAYER" --desk "$POSNET_DESKS"
links=$("$0" tx waiting -o json | jq -r '.requests[].link')
for link in $links; do "$0" tx approve "$link" --key-file "$KEY" --wait; done`

// prepareSwitch gives a network of the last release its companions.
func (n *network) prepareSwitch() *protocolSwitch {
	t := n.t
	d := &drill{env: n.env, t: t, dir: t.TempDir(), bucket: n.startBucket(t)}
	s := &protocolSwitch{outside: d, db: n.startDatabase("web-database")}
	recipient := d.types(n, "posnet archive keygen --out backup.key 2>/dev/null")
	d.types(n, bucketSecret)

	n.edit(func(o *v1alpha1.PoSNetwork) {
		addCompanions(o)
		backup := o.Spec.Backup
		backup.ArchiveLocation = v1alpha1.ArchiveLocation{URL: "s3://books/web", Endpoint: d.bucket.Endpoint, CredentialsSecret: "web-bucket"}
		backup.Unencrypted, backup.Recipients = false, []string{strings.TrimSpace(recipient)}
		o.Spec.Exports = []v1alpha1.ExportSpec{{Name: "books", DatabaseSecret: "web-database", PodTemplate: backup.PodTemplate}}
	})
	n.condition(v1alpha1.ConditionBooksCurrent, metav1.ConditionTrue)
	return s
}

// startLoad repeats each round until it succeeds.
func (s *protocolSwitch) startLoad(n *network) {
	t := n.t
	programs, err := run(t.Context(), repository+"/hack/scripts/released.sh", "--programs")
	must(t, err)
	posnet := filepath.Join(strings.TrimSpace(programs), "bin", "posnet")

	faucet, _ := n.faucet()
	payer, keyFile := chain.Address(companyAccount.Public()), filepath.Join(t.TempDir(), "payer.pem")
	must(t, keys.SavePrivateFile(keyFile, companyAccount))
	_, err = pay(t.Context(), n.node(0), faucet, payer, pos(t, "10000"))
	must(t, err)

	desk := n.deskClient("finance", strings.Join([]string{n.url(0), n.url(1), n.url(2), n.url(3)}, ","))
	command := slices.Concat(desk.settings, []string{
		"PAYER=" + payer.String(), "PAYEE=" + switchPayee.String(), "KEY=" + keyFile,
		"bash", "-euo", "pipefail", "-c", releasedRound, posnet,
	})
	var stopping atomic.Bool
	ctx, cancel := context.WithCancel(t.Context())
	done := make(chan struct{})
	go func() {
		defer close(done)
		for pause.For(ctx, paymentGap) {
			if _, err := run(ctx, "env", append(command, fmt.Sprint(s.rounds.Load()))...); err != nil {
				t.Logf("a round of payments is repeated: %v", err)
				continue
			}
			if s.rounds.Add(1); stopping.Load() {
				return
			}
		}
	}()
	t.Cleanup(func() {
		cancel()
		<-done
	})
	s.stop = func() {
		stopping.Store(true)
		eventually(t, "the last round of payments ends", func(ctx context.Context) error {
			select {
			case <-done:
				return nil
			case <-ctx.Done():
				return ctx.Err()
			}
		})
	}

	s.awaitRound(t)
	s.deskPods = n.podsNamed("web-desk-")
}

// awaitRound waits for a round that begins from now on.
func (s *protocolSwitch) awaitRound(t *testing.T) {
	t.Helper()
	want := s.rounds.Load() + 2
	eventually(t, "the last release pays, also through the desk", func(context.Context) error {
		if got := s.rounds.Load(); got < want {
			return fmt.Errorf("%d of %d rounds have succeeded", got, want)
		}
		return nil
	})
}

// run begins when all nodes have the new image.
func (s *protocolSwitch) run(n *network) {
	t := n.t
	s.outside.t = t
	n.status("asks for the switch", asksForSwitch)
	if shown := s.outside.types(n, "kubectl posnet status web"); !strings.Contains(shown, "spec.upgrade.version") {
		t.Error("the status does not say what to set")
	}
	n.deploys("web-backup", n.image)
	n.deploys("web-export-books", n.image)
	s.awaitRound(t)
	if now := n.podsNamed("web-desk-"); !slices.Equal(now, s.deskPods) {
		t.Errorf("before the switch, the desk %q was replaced by %q", s.deskPods, now)
	}

	// This tree's client begins no name before the switch, and pays the same one afterwards.
	books, err := payments.Connect(t.Context(), n.url(0))
	must(t, err)
	defer books.Close()
	payInvoice := func() (*payments.Receipt, error) {
		ctx, cancel := context.WithTimeout(t.Context(), patience)
		defer cancel()
		invoice := payments.Payment{To: switchPayee, Asset: "POS", Amount: chain.UnitsPerPOS, Memo: "INV-7"}
		return books.Pay(ctx, companyAccount, "january", invoice, nil)
	}
	if _, err := payInvoice(); err == nil || errors.Is(err, payments.ErrOutcomeUnknown) {
		t.Fatalf("before the switch, a new name gives %v, want a refusal", err)
	}

	n.upgradesProtocol(chain.Version4)
	n.deploys("web-desk-finance", n.image)
	s.awaitRound(t)
	s.stop()

	paid, err := payInvoice()
	must(t, err)
	s.hasExported(t, fmt.Sprintf("%d.000000", 2*s.rounds.Load()+1))
	n.status("no longer asks for the switch", func(s *v1alpha1.PoSNetworkStatus) bool { return !asksForSwitch(s) })

	s.outside.types(n, `kubectl get posnet web -o jsonpath='{.status.genesisHash}' > genesis-hash`)
	s.outside.verifies(n, fmt.Sprint("--min-height=", paid.Height))
	s.rehearse(n)
}

func asksForSwitch(s *v1alpha1.PoSNetworkStatus) bool {
	return strings.Contains(s.Warning, v1alpha1.ReasonProtocolOutdated)
}

// hasExported waits until the books have the payee's balance, which shows that each payment was made once.
func (s *protocolSwitch) hasExported(t *testing.T, balance string) {
	t.Helper()
	query := fmt.Sprintf(`SELECT posnet.balance_at('%s', 'POS', now()), differences FROM posnet.export`, switchPayee)
	eventually(t, "the books show a balance of "+balance, func(ctx context.Context) error {
		rows, err := s.db.Query(ctx, query)
		if err == nil && !slices.Equal(rows, []string{balance + "|0"}) {
			err = fmt.Errorf("balance and differences are %q", rows)
		}
		return err
	})
}

// rehearse restores the backup beside the network, and tries to use the name and to pay the invoice again.
func (s *protocolSwitch) rehearse(n *network) {
	t, copied := n.t, n.within(n.t)
	copied.namespace += "-rehearsal"
	t.Cleanup(func() {
		if t.Failed() {
			describeNamespace(t, copied.namespace)
		}
		_, _ = kubectl("delete", "namespace", copied.namespace, "--ignore-not-found", "--wait=false")
	})
	steps := scripts(t, "backup.md", "## Save the network")[0] + "\n" + withSkip(scripts(t, "backup.md", "## Rehearse")[0], 10)
	for command := range strings.Lines(strings.ReplaceAll(steps, "shop", n.namespace)) {
		s.outside.types(n, command)
	}

	node := copied.node(0)
	for want, tx := range map[chain.RefusalCode][]byte{
		chain.RefusedNonceUsed:   n.namedPayment("january", "INV-8"),
		chain.RefusedInvoicePaid: n.namedPayment("february", "inv-7"),
	} {
		if _, err := node.Submit(t.Context(), tx); nodeclient.Code(err) != string(want) {
			t.Errorf("the restored chain answers %v, want %s", err, want)
		}
	}
}

// namedPayment is a signed transfer of 1 POS with a name, made without a client, so that the chain itself must refuse it.
func (n *network) namedPayment(name, memo string) []byte {
	g, _, err := n.node(0).Genesis(n.t.Context())
	must(n.t, err)
	tag := chain.NameTag(g.Hash(), name)
	field := chain.Name{Tag: tag, Content: chain.TagOf([]byte(memo)), Deals: 1, Also: chain.NameTag(g.Hash(), name+"#1").Ticket()}
	tx := chain.Tx{
		Kind: chain.TxTransfer, From: companyAccount.Public(), Nonce: tag.Ticket(), To: switchPayee, Amount: chain.UnitsPerPOS,
		Fee: g.Params.MinFee, ValidUntil: chain.FirstTime << 4, Memo: []byte(memo), Name: field.Encode(),
	}
	return chain.Encode(&chain.SignedTx{Tx: tx, Signature: companyAccount.Sign(chain.TxMessage(g.Hash(), &tx))})
}

// deploys waits until the only pod of a Deployment is ready with an image.
func (n *network) deploys(name, image string) {
	n.t.Helper()
	eventually(n.t, name+" runs "+image, func(ctx context.Context) error {
		d := &appsv1.Deployment{}
		if err := n.api.Get(ctx, n.key(name), d); err != nil {
			return err
		}
		isRolledOut := d.Status.ObservedGeneration == d.Generation && d.Status.UpdatedReplicas == 1 && d.Status.Replicas == 1
		if has := d.Spec.Template.Spec.Containers[0].Image; has != image || !isRolledOut || d.Status.ReadyReplicas != 1 {
			return fmt.Errorf("it has %s, and the status %+v", has, d.Status)
		}
		return nil
	})
}

// podsNamed is [network.pods] for those whose names begin with one of some prefixes.
func (n *network) podsNamed(prefixes ...string) []string {
	return slices.DeleteFunc(n.pods(), func(pod string) bool {
		return !slices.ContainsFunc(prefixes, func(prefix string) bool { return strings.HasPrefix(pod, prefix) })
	})
}
