package controllers

import (
	"bytes"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/invitation"
	"github.com/posnet/posnet/node/ledger"
)

// otherNode is a validator of another owner.
type otherNode struct {
	*disk
	owner string
	away  bool
	// dialsOut: it announces no address. misses are the pods to which it has no connection although they have one.
	dialsOut bool
	misses   []int32
}

const onePOS = 1_000_000

// owners notes the claim of each member, and groups the set as a node does; the pods claim spec.owner.
func (w *fakeCluster) owners(validators []chainclient.Validator) (list []api.Owner) {
	if len(w.others) == 0 {
		return nil
	}
	own := w.network().Spec.Owner
	for at, v := range validators {
		if v.Stake == 0 {
			continue
		}
		name := own
		if i := slices.IndexFunc(w.others, func(o *otherNode) bool { return o.account.Public() == v.Address }); i >= 0 {
			name = w.others[i].owner
		}
		validators[at].Owner = name
		i := slices.IndexFunc(list, func(o api.Owner) bool { return o.Name == name })
		if i < 0 {
			i, list = len(list), append(list, api.Owner{Name: name})
		}
		list[i].Stake += api.Units(v.Stake)
		if list[i].Validators++; v.Online {
			list[i].Online++
		}
	}
	slices.SortFunc(list, func(a, b api.Owner) int { return strings.Compare(a.Name, b.Name) })
	return list
}

// chainOfOthers begins a chain of three owners with one validator of 4000 POS each, and of some more validators with 1000 POS.
func (w *fakeCluster) chainOfOthers(more ...invitation.Identity) *chain.Genesis {
	w.t.Helper()
	g := &chain.Genesis{ChainID: "trade", Time: 1, Params: chain.DefaultParams()}
	add := func(id invitation.Identity, stake uint64) {
		g.Validators = append(g.Validators, chain.GenesisValidator{Address: id.Address, Keys: id.Keys})
		g.Bonds = append(g.Bonds, chain.GenesisBond{Staker: id.Staker(), Validator: id.Address, Amount: stake})
		if account := (chain.GenesisAccount{Address: id.Staker(), Balance: 10_000 * onePOS}); !slices.Contains(g.Accounts, account) {
			g.Accounts = append(g.Accounts, account)
		}
	}
	w.others = nil
	for _, owner := range []string{"acme", "initech", "umbrella"} {
		o := &otherNode{disk: w.newDisk(), owner: owner}
		w.others = append(w.others, o)
		add(invitation.Identity{Identity: o.identity("", 0)}, 4000*onePOS)
	}
	for _, id := range more {
		add(id, 1000*onePOS)
	}
	slices.SortFunc(g.Accounts, func(a, b chain.GenesisAccount) int { return bytes.Compare(a.Address[:], b.Address[:]) })
	slices.SortFunc(g.Validators, func(a, b chain.GenesisValidator) int { return bytes.Compare(a.Address[:], b.Address[:]) })
	slices.SortFunc(g.Bonds, func(a, b chain.GenesisBond) int { return bytes.Compare(a.Validator[:], b.Validator[:]) })
	w.must(g.Check())
	for _, other := range w.others {
		other.genesis, other.hash = g, g.Hash()
	}
	w.clock = w.clock.Add(time.Hour)
	return g
}

// invite applies the invitation, which has the name of the network.
func (w *fakeCluster) invite(g *chain.Genesis, trusted, peers string) *corev1.ConfigMap {
	w.t.Helper()
	file, err := g.MarshalFile()
	w.must(err)
	return w.applyConfigMap(testName, map[string]string{invitation.GenesisKey: string(file), invitation.TrustedKey: trusted, invitation.PeersKey: peers})
}

func (w *fakeCluster) applyConfigMap(name string, data map[string]string) *corev1.ConfigMap {
	w.t.Helper()
	c := &corev1.ConfigMap{ObjectMeta: metav1.ObjectMeta{Name: name, Namespace: testNamespace}}
	if w.get(name, c) {
		c.Data = data
		w.must(w.api.Update(w.t.Context(), c))
		return c
	}
	c.Data = data
	w.must(w.api.Create(w.t.Context(), c))
	return c
}

func (w *fakeCluster) treasuryAddress() chain.Address {
	w.t.Helper()
	s := &corev1.Secret{}
	w.get(desired.TreasuryName(testName), s)
	a, err := kube.AccountAddress(s)
	w.must(err)
	return a
}

func (w *fakeCluster) balance(a chain.Address) uint64 {
	w.t.Helper()
	account, err := ledger.ReadAccount(w.ledger, a)
	w.must(err)
	return account.Balance
}

func (w *fakeCluster) maxUnavailable() int {
	w.t.Helper()
	budget := &policyv1.PodDisruptionBudget{}
	w.get(testName, budget)
	return budget.Spec.MaxUnavailable.IntValue()
}

func (w *fakeCluster) wantHealthy() {
	w.t.Helper()
	w.wantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
}

// wantRest checks that nothing is written and no transaction is sent once the last changes have been noticed.
func (w *fakeCluster) wantRest(r *Reconciler) {
	w.t.Helper()
	w.rounds(r, 3)
	writes := w.writes
	w.clock = w.clock.Add(time.Second)
	w.must(w.reconcile(r))
	if w.writes != writes || w.ledger != nil && len(w.ledger.pool) > 0 {
		w.t.Errorf("%d writes at rest, or a transaction", w.writes-writes)
	}
}

// giveAddress does for a Service what the API server and a cloud do.
func (w *fakeCluster) giveAddress(ordinal int32, ingress ...corev1.LoadBalancerIngress) {
	w.t.Helper()
	s := &corev1.Service{}
	if !w.get(desired.PeeringName(testName, ordinal), s) {
		w.t.Fatalf("validator %d has no Service", ordinal)
	}
	s.CreationTimestamp, s.Spec.Ports[0].NodePort = metav1.NewTime(w.clock), 30000+ordinal
	w.must(w.api.Update(w.t.Context(), s))
	s.Status.LoadBalancer.Ingress = ingress
	w.must(w.api.Status().Update(w.t.Context(), s))
}
