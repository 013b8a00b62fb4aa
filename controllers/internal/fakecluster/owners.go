package fakecluster

import (
	"bytes"
	"slices"
	"strings"
	"testing"
	"time"

	corev1 "k8s.io/api/core/v1"
	networkingv1 "k8s.io/api/networking/v1"
	policyv1 "k8s.io/api/policy/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/invitation"
	"github.com/posnet/posnet/node/ledger"
)

// OtherNode is a validator of another owner.
type OtherNode struct {
	*Disk
	Owner string
	Away  bool
	// DialsOut: it announces no address. misses are the pods to which it has no connection although they have one.
	DialsOut bool
	Misses   []int32
}

const OnePOS = 1_000_000

// owners notes the claim of each member, and groups the set as a node does; the pods claim spec.owner.
func (w *Cluster) owners(validators []chainclient.Validator) (list []api.Owner) {
	if len(w.Others) == 0 {
		return nil
	}
	own := w.Network().Spec.Owner
	for at, v := range validators {
		if v.Stake == 0 {
			continue
		}
		name := own
		if i := slices.IndexFunc(w.Others, func(o *OtherNode) bool { return o.AccountKey.Public() == v.Address }); i >= 0 {
			name = w.Others[i].Owner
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

// ChainOfOthers begins a chain of three owners with one validator of 4000 POS each, and of some more validators with 1000 POS.
func (w *Cluster) ChainOfOthers(more ...invitation.Identity) *chain.Genesis {
	w.T.Helper()
	g := &chain.Genesis{ChainID: "trade", Time: 1, Params: chain.DefaultParams()}
	add := func(id invitation.Identity, stake uint64) {
		g.Validators = append(g.Validators, chain.GenesisValidator{Address: id.Address, Keys: id.Keys})
		g.Bonds = append(g.Bonds, chain.GenesisBond{Staker: id.Staker(), Validator: id.Address, Amount: stake})
		if account := (chain.GenesisAccount{Address: id.Staker(), Balance: 10_000 * OnePOS}); !slices.Contains(g.Accounts, account) {
			g.Accounts = append(g.Accounts, account)
		}
	}
	w.Others = nil
	for _, owner := range []string{"acme", "initech", "umbrella"} {
		o := &OtherNode{Disk: w.NewDisk(), Owner: owner}
		w.Others = append(w.Others, o)
		add(invitation.Identity{Identity: o.Identity("", 0)}, 4000*OnePOS)
	}
	for _, id := range more {
		add(id, 1000*OnePOS)
	}
	slices.SortFunc(g.Accounts, func(a, b chain.GenesisAccount) int { return bytes.Compare(a.Address[:], b.Address[:]) })
	slices.SortFunc(g.Validators, func(a, b chain.GenesisValidator) int { return bytes.Compare(a.Address[:], b.Address[:]) })
	slices.SortFunc(g.Bonds, func(a, b chain.GenesisBond) int { return bytes.Compare(a.Validator[:], b.Validator[:]) })
	w.Must(g.Check())
	for _, other := range w.Others {
		other.StartedFrom, other.Hash = g, g.Hash()
	}
	w.Clock = w.Clock.Add(time.Hour)
	return g
}

// Invite applies the invitation, which has the name of the network.
func (w *Cluster) Invite(g *chain.Genesis, trusted, peers string) *corev1.ConfigMap {
	w.T.Helper()
	file, err := g.MarshalFile()
	w.Must(err)
	return w.ApplyConfigMap(Name, map[string]string{invitation.GenesisKey: string(file), invitation.TrustedKey: trusted, invitation.PeersKey: peers})
}

func (w *Cluster) ApplyConfigMap(name string, data map[string]string) *corev1.ConfigMap {
	w.T.Helper()
	c := &corev1.ConfigMap{Name: name, Namespace: Namespace}
	if w.Get(name, c) {
		c.Data = data
		w.Must(w.API.Update(w.T.Context(), c))
		return c
	}
	c.Data = data
	w.Must(w.API.Create(w.T.Context(), c))
	return c
}

func (w *Cluster) TreasuryAddress() chain.Address {
	w.T.Helper()
	s := &corev1.Secret{}
	w.Get(desired.TreasuryName(Name), s)
	a, err := kube.AccountAddress(s)
	w.Must(err)
	return a
}

func (w *Cluster) Balance(a chain.Address) uint64 {
	w.T.Helper()
	account, err := ledger.ReadAccount(w.Ledger, a)
	w.Must(err)
	return account.Balance
}

func (w *Cluster) MaxUnavailable() int {
	w.T.Helper()
	budget := &policyv1.PodDisruptionBudget{}
	w.Get(Name, budget)
	return budget.Spec.MaxUnavailable.IntValue()
}

func (w *Cluster) WantHealthy() {
	w.T.Helper()
	w.WantCondition(v1alpha1.ConditionDegraded, metav1.ConditionFalse, v1alpha1.ReasonAsExpected, "")
}

// WantRest checks that nothing is written and no transaction is sent once the last changes have been noticed.
func (w *Cluster) WantRest(r *controllers.Reconciler) {
	w.T.Helper()
	w.Rounds(r, 3)
	writes := w.Writes
	w.Clock = w.Clock.Add(time.Second)
	w.Must(w.Reconcile(r))
	if w.Writes != writes || w.Ledger != nil && len(w.Ledger.Pool) > 0 {
		w.T.Errorf("%d writes at rest, or a transaction", w.Writes-writes)
	}
}

// GiveAddress does for a Service what the API server and a cloud do.
func (w *Cluster) GiveAddress(ordinal int32, ingress ...corev1.LoadBalancerIngress) {
	w.T.Helper()
	s := &corev1.Service{}
	if !w.Get(desired.PeeringName(Name, ordinal), s) {
		w.T.Fatalf("validator %d has no Service", ordinal)
	}
	s.CreationTimestamp, s.Spec.Ports[0].NodePort = metav1.NewTime(w.Clock), 30000+ordinal
	w.Must(w.API.Update(w.T.Context(), s))
	s.Status.LoadBalancer.Ingress = ingress
	w.Must(w.API.Status().Update(w.T.Context(), s))
}

const (
	JoinSpec = `{join: {invitation: demo}, owner: globex}`
	Seed     = "seed.example:8050"
)

// Joined is a network that has joined a chain of three others, with a quarter of the stake.
func Joined(t *testing.T) (*Cluster, *controllers.Reconciler, *chain.Genesis) {
	t.Helper()
	w := New(t, JoinSpec)
	r, g := w.Operator(), w.ChainOfOthers()
	w.Invite(g, BlockAt(100), Seed)
	w.Rounds(r, 3)
	w.SendFrom(w.Others[0].Disk, chain.Tx{Kind: chain.TxTransfer, To: w.TreasuryAddress(), Amount: 6000 * OnePOS})
	w.UntilStaked(r, "1000 1000 1000 1000")
	w.UntilReady(r)
	return w, r, g
}

func (w *Cluster) PeerPortIsOpen() bool {
	policy := &networkingv1.NetworkPolicy{}
	w.Get(Name, policy)
	return slices.ContainsFunc(policy.Spec.Ingress, func(rule networkingv1.NetworkPolicyIngressRule) bool {
		return rule.From == nil && slices.ContainsFunc(rule.Ports, func(p networkingv1.NetworkPolicyPort) bool { return p.Port.IntValue() == desired.PeerPort })
	})
}

const Tolerant = v1alpha1.ConditionFaultTolerant

// Relaying is a network whose first pods are the only nodes that three other owners can dial.
func Relaying(t *testing.T, pods int32) (*Cluster, *controllers.Reconciler) {
	t.Helper()
	w, r, _ := Joined(t)
	for _, other := range w.Others {
		other.DialsOut = true
	}
	w.Edit(func(n *v1alpha1.PoSNetwork) {
		n.Spec.Private = new(false)
		n.Spec.Peering = &v1alpha1.PeeringSpec{Type: "NodePort", Pods: pods, Host: "globex.example"}
	})
	w.Rounds(r, 1)
	for ordinal := range pods {
		w.GiveAddress(ordinal)
	}
	w.Rounds(r, 1)
	return w, r
}
