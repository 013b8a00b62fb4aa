package e2e

import (
	"context"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	payments "github.com/posnet/posnet/client"
	"github.com/posnet/posnet/hack/testing/scenario"
	"github.com/posnet/posnet/node/httpapi/api"
	nodeclient "github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/pkg/pause"
)

// A chain becomes private, replaces a pod's keys, adds a pod, admits an owner and removes it. No transfer fails meanwhile.
func TestAChainBecomesPrivateAdmitsAnOwnerAndRemovesIt(t *testing.T) {
	onlyInFull(t)
	parallel(t)
	e := cluster(t)
	const quick = "podTemplate: {shutdownDelaySeconds: 1}, "
	acme := &host{
		network: e.trade(t, "acme", quick+"params: {maxIdle: 500ms}, faucet: {enabled: true}, "+e.peering(t, 2)),
	}
	acme.settles("runs", func(*v1alpha1.PoSNetworkStatus) bool { return true })
	acme.createToken()
	stopPaying := acme.payAllTheTime()
	globex := e.trade(t, "globex", quick+"join: {invitation: trade}, validators: {replicas: 1, stake: 1000}")
	_, err := kubectl("patch", "posnet", globex.name, "--namespace", globex.namespace, "--type=merge", "-p", `{"spec":{"private":null}}`)
	must(t, err) // so that it follows its invitation

	acme.becomesPrivate()
	acme.resetsPod(last)
	acme.addsPod()
	acme.admits(globex)
	acme.removes(globex)
	stopPaying()
}

// host is the network that begins a private chain, with what its clients need.
type host struct {
	*network
	address string // of the API's Service
	token   string
}

// createToken gives the clients their token before the network is private.
func (h *host) createToken() {
	h.address = "http://" + h.apiAddress()

	h.token = strings.Repeat("acme", 8)
	must(h.t, h.api.Create(h.t.Context(), &corev1.Secret{
		Namespace: h.namespace, Name: h.name + "-api-token",
		StringData: map[string]string{"token": h.token + " shop\n"},
	}))
}

func (h *host) client(token string) *nodeclient.Client {
	c, err := nodeclient.New(h.address, nil)
	must(h.t, err)
	h.t.Cleanup(c.Close)
	c.Token = token
	return c
}

// payAllTheTime pays from an account of its own, one transfer after the other. stop fails the test if one has failed.
func (h *host) payAllTheTime() (stop func()) {
	var chain *payments.Network
	eventually(h.t, "the API's Service answers", func(ctx context.Context) (err error) {
		chain, err = payments.Connect(ctx, h.address)
		return err
	})
	h.t.Cleanup(chain.Close)
	chain.Node().Token = h.token

	key, err := keys.Generate(nil)
	must(h.t, err)
	faucet, _ := h.faucet()
	transfer := func(from keys.PrivateKey, name string, p payments.Payment) error {
		ctx, cancel := context.WithTimeout(h.t.Context(), patience)
		defer cancel()
		_, err := chain.Pay(ctx, from, name, p, nil)
		return err
	}
	must(h.t, transfer(faucet, "funds", payments.Payment{To: key.Public(), Asset: "POS", Amount: pos(h.t, "1000")}))

	paying, cancel := context.WithCancel(h.t.Context())
	done := make(chan struct{})
	var paid int
	var failure error
	go func() {
		defer close(done)
		for failure == nil && pause.For(paying, paymentGap) {
			paid++
			failure = transfer(key, fmt.Sprint("invoice-", paid), payments.Payment{To: faucet.Public(), Asset: "POS", Amount: 1})
		}
	}()
	h.t.Cleanup(func() { <-done })

	return func() {
		cancel()
		<-done
		if failure != nil {
			h.t.Errorf("transfer %d has failed: %v", paid, failure)
		}
		h.t.Logf("%d transfers were sent", paid)
	}
}

// settles waits until the network is Stable, with a status that meets a condition.
func (n *network) settles(what string, wanted func(*v1alpha1.PoSNetworkStatus) bool) {
	n.t.Helper()
	eventually(n.t, n.namespace+" is Stable and "+what, func(context.Context) error {
		if o := n.get(); !scenario.Stable(o) || !wanted(&o.Status) {
			return fmt.Errorf("%+v", o.Status)
		}
		return nil
	})
}

func (h *host) becomesPrivate() {
	h.edit(func(o *v1alpha1.PoSNetwork) { o.Spec.Private = new(true) })
	for ordinal := last; ordinal >= 0; ordinal-- {
		h.isPrivate(ordinal)
	}
	h.settles("lists its pods", func(s *v1alpha1.PoSNetworkStatus) bool { return s.Validators[last].PeerID != "" })

	anonymous := h.client("")
	eventually(h.t, "a request without a token is refused", func(ctx context.Context) error {
		_, err := anonymous.Status(ctx)
		if nodeclient.Code(err) != api.CodeUnauthorized {
			return errors.Join(errors.New("it is not"), err)
		}
		return nil
	})
}

func (n *network) isPrivate(ordinal int) {
	n.t.Helper()
	c := n.node(ordinal)
	eventually(n.t, n.pod(ordinal)+" is private", func(ctx context.Context) error {
		who, err := c.Node(ctx)
		if err == nil && !who.Private {
			err = fmt.Errorf("it is open: %+v", n.get().Status.Conditions)
		}
		return err
	})
}

// resetsPod deletes a pod's volume. Its successor has new keys, with which it is a guest until it has stake.
func (h *host) resetsPod(ordinal int) {
	lost := h.get().Status.Validators[ordinal].PeerID
	claim := metav1.ObjectMeta{Namespace: h.namespace, Name: "data-" + h.pod(ordinal)}
	must(h.t, h.api.Delete(h.t.Context(), &corev1.PersistentVolumeClaim{ObjectMeta: claim}))
	pod, err := h.getPod(h.t.Context(), ordinal)
	must(h.t, err)
	must(h.t, h.api.Delete(h.t.Context(), pod))

	h.settles("has a successor", func(s *v1alpha1.PoSNetworkStatus) bool {
		return len(s.Validators) > ordinal && s.Validators[ordinal].PeerID != lost
	})
	h.votes(ordinal)
}

// addsPod scales the network up. The new pod is a guest of the others until it has stake.
func (h *host) addsPod() {
	const added = last + 1
	h.scale(added + 1)
	h.settles("has another validator", func(s *v1alpha1.PoSNetworkStatus) bool { return len(s.Validators) > added })
	h.isPrivate(added)
	h.votes(added)
}

var admissionRequest = regexp.MustCompile(`(12D3KooW\w+).* treasury (pos1\w+)`)

// admits does what the manual says, with only the newcomer's status to go by.
func (h *host) admits(newcomer *network) {
	file, err := kubectl("exec", "--namespace", h.namespace, h.pod(0), "--", "posnet", "invite")
	must(h.t, err)
	newcomer.applyFile(file)

	newcomer.reports(v1alpha1.ConditionDegraded, v1alpha1.ReasonNotAdmitted)
	message := newcomer.condition(v1alpha1.ConditionDegraded, metav1.ConditionTrue).Message
	request := admissionRequest.FindStringSubmatch(message)
	if request == nil {
		h.t.Fatalf("the message lacks the peer id or the treasury: %s", message)
	}
	newcomer.isPrivate(0)
	if height := newcomer.publicHeight(); height > 0 {
		h.t.Errorf("a stranger has height %d", height)
	}

	h.edit(func(o *v1alpha1.PoSNetwork) { o.Spec.Guests = []string{request[1]} })
	h.send("faucet", "transfer", request[2], "2100", "--asset", "POS")
	newcomer.votes(0)
	h.edit(func(o *v1alpha1.PoSNetwork) { o.Spec.Guests = nil })
	h.hasOwners("acme 5/5", "globex 1/1")
	newcomer.ready()
}

// removes bars an owner's validator, and checks that it receives no more blocks although it is listed.
func (h *host) removes(owner *network) {
	validator := owner.get().Status.Validators[0]
	h.edit(func(o *v1alpha1.PoSNetwork) { o.Spec.Guests = []string{validator.PeerID} })
	h.send("treasury", "decide", "closed=yes")
	h.send("treasury", "decide", "--bar", validator.Address)
	h.hasOwners("acme 5/5")

	c := h.client(h.token)
	eventually(h.t, "the owner is not admitted", func(ctx context.Context) error {
		all, err := c.Peers(ctx)
		admitted := func(p api.Peer) bool { return p.PeerID == validator.PeerID && p.Admission != api.AdmissionStranger }
		if err == nil && slices.ContainsFunc(all.Peers, admitted) {
			err = fmt.Errorf("%+v", all.Peers)
		}
		return err
	})

	const margin = 10 // blocks, for nodes that are behind
	removed := h.publicHeight() + margin
	eventually(h.t, "the chain continues", func(context.Context) error {
		if height := h.publicHeight(); height < removed+2*margin {
			return fmt.Errorf("it is at height %d", height)
		}
		return nil
	})
	if height := owner.publicHeight(); height > removed {
		h.t.Errorf("the owner was removed before height %d, and has height %d", removed, height)
	}
	h.ready()
}

// publicHeight is the height of the first pod, which needs no token.
func (n *network) publicHeight() (height uint64) {
	n.t.Helper()
	c := n.node(0)
	eventually(n.t, n.pod(0)+" answers", func(ctx context.Context) error {
		who, err := c.Node(ctx)
		if err == nil {
			height = who.Height
		}
		return err
	})
	return height
}

// send runs `posnet tx` with the key of the faucet or the treasury, and waits until the transaction is final.
func (h *host) send(account string, args ...string) {
	h.t.Helper()
	secret := &corev1.Secret{}
	must(h.t, h.api.Get(h.t.Context(), h.key(h.name+"-"+account), secret))
	keyFile := filepath.Join(h.t.TempDir(), "account.pem")
	must(h.t, os.WriteFile(keyFile, secret.Data["account.pem"], 0o600))

	command := []string{"POSNET_API_TOKEN=" + h.token, h.posnet, "tx"}
	flags := []string{"--node", h.address, "--key-file", keyFile, "--outbox", h.t.TempDir(), "--wait"}
	_, err := run(h.t.Context(), "env", slices.Concat(command, args, flags)...)
	must(h.t, err)
}
