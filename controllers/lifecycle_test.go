package controllers_test

import (
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/fakecluster"
	"github.com/posnet/posnet/node/chain"
)

func TestANetworkComesToLife(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{faucet: {enabled: true}}`)
	w.UntilReady(w.Operator())
	status := w.Network().Status
	for field, got := range map[string][2]string{
		"genesisHash":     {status.GenesisHash, w.OnlyGenesis()},
		"chainID":         {status.ChainID, "demo.default"},
		"image":           {status.Image, "posnet:v1"},
		"totalStake":      {string(status.TotalStake), "4000"},
		"onlineStake":     {string(status.OnlineStake), "4000"},
		"onlineShare":     {status.OnlineShare, "100%"},
		"readyValidators": {status.ReadyValidators, "4/4"},
		"reason":          {status.Reason, v1alpha1.ReasonStable},
	} {
		if got[0] != got[1] {
			t.Errorf("status.%s is %q, want %q", field, got[0], got[1])
		}
	}
	if len(status.Validators) != 4 || status.Validators[2].Share != "25.00%" || status.Validators[2].State != "Running" || status.Validators[2].Stake != "1000" {
		t.Errorf("validators are %+v", status.Validators)
	}
	// The genesis is of the keys the pods made, and of the accounts whose keys are stored.
	treasury := &corev1.Secret{}
	if !w.Get(desired.TreasuryName(fakecluster.Name), treasury) {
		t.Fatal("there is no treasury")
	}
	g := w.Disks[desired.ClaimName(fakecluster.Name, 0)].StartedFrom
	for _, b := range g.Bonds {
		if b.Staker.String() != string(treasury.Data[desired.AddressKey]) {
			t.Errorf("bond of %s, want the treasury's", b.Staker)
		}
	}
	for claim, d := range w.Disks {
		found := false
		for _, v := range g.Validators {
			found = found || v.Address == chain.Address(d.AccountKey.Public())
		}
		if !found {
			t.Errorf("the validator on %s is not in the genesis", claim)
		}
	}
}

func TestAtRestNothingIsWritten(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{faucet: {enabled: true}, service: {annotations: {a: b}}}`)
	r := w.Operator()
	w.UntilReady(r)
	w.RunFor(r, 1, time.Second) // the first block is recorded once
	version, writes := w.Network().ResourceVersion, w.Writes
	for range 50 {
		w.Clock = w.Clock.Add(5 * time.Second) // the height moves by 5
		w.Must(w.Reconcile(r))
	}
	if got := w.Network().ResourceVersion; got != version || w.Writes != writes {
		t.Errorf("%d writes at rest; resource version %s, then %s", w.Writes-writes, version, got)
	}
	w.Clock = w.Clock.Add(2 * time.Minute) // now more than five minutes
	w.Must(w.Reconcile(r))
	w.Must(w.Reconcile(r))
	if w.Writes != writes+1 {
		t.Errorf("%d writes after five minutes, want one with the new height", w.Writes-writes)
	}
	if got := w.Network().Status.Height; got != int64(w.Height()) {
		t.Errorf("height %d in status, want %d", got, w.Height())
	}
}

func TestANewOperatorRestartsNothing(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{}`)
	w.UntilReady(w.Operator())
	w.Must(w.Reconcile(w.Operator())) // status shows the protocol of the first block
	writes, template := w.Writes, w.Set().Spec.Template.Spec.Containers[0].Image
	newer := w.Operator()
	newer.Config.Image = "posnet:v2"
	for range 5 {
		w.Must(w.Reconcile(newer))
		w.Kubernetes()
	}
	if got := w.Set().Spec.Template.Spec.Containers[0].Image; got != template || w.Writes != writes {
		t.Errorf("image %s, then %s; %d writes by a newer operator", template, got, w.Writes-writes)
	}
	// Not even if it renders another template of the same spec, which an older one is made to look like here.
	set := w.Set()
	set.Spec.Template.Spec.Containers[0].Args = []string{"node", "--older"}
	w.Must(w.API.Update(t.Context(), set))
	for range 5 {
		w.Must(w.Reconcile(newer))
	}
	if got := w.Set().Spec.Template.Spec.Containers[0].Args[1]; got != "--older" {
		t.Errorf("the template was replaced: %s", got)
	}
	// It still scales what it does not restart.
	w.Edit(func(n *v1alpha1.PoSNetwork) { five := int32(5); n.Spec.Validators.Replicas = &five })
	w.Must(w.Reconcile(newer))
	if got := *w.Set().Spec.Replicas; got != 5 {
		t.Errorf("%d replicas, want 5", got)
	}
	// And what the owner changes takes the new template as a whole.
	w.Edit(func(n *v1alpha1.PoSNetwork) { n.Spec.Image.Tag = "v3" })
	w.Must(w.Reconcile(newer))
	c := w.Set().Spec.Template.Spec.Containers[0]
	if c.Image != "posnet:v3" || c.Args[1] == "--older" {
		t.Errorf("image %s, args %v after the owner's change", c.Image, c.Args)
	}
}

// The way to the API from outside comes and goes with the spec.
func TestAnIngressIsThereWhileItIsAskedFor(t *testing.T) {
	t.Parallel()
	w := fakecluster.New(t, `{api: {ingress: {host: api.example.org}}}`)
	r := w.Operator()
	w.UntilReady(r)
	found := &networkingv1.Ingress{}
	if !w.Get(desired.APIServiceName(fakecluster.Name), found) || found.Spec.Rules[0].Host != "api.example.org" {
		t.Fatalf("there is no Ingress for the host: %+v", found.Spec)
	}
	n := w.Network()
	n.Spec.API.Ingress = nil
	w.Must(w.API.Update(t.Context(), n))
	w.Must(w.Reconcile(r))
	if w.Get(desired.APIServiceName(fakecluster.Name), &networkingv1.Ingress{}) {
		t.Error("the Ingress stays")
	}
}
