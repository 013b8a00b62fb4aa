package fakecluster

import (
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

// ChainParams are those of the genesis that the nodes began with.
func (w *Cluster) ChainParams() chain.Params {
	w.T.Helper()
	w.OnlyGenesis()
	return w.Disks[desired.ClaimName(Name, 0)].StartedFrom.Params
}

func (w *Cluster) WantProtocol(version int64, message string) {
	w.T.Helper()
	if p := w.Network().Status.Protocol; p == nil || p.Version != version || !strings.Contains(p.Message, message) {
		w.T.Errorf("status.protocol is %+v, want version %d and %q", p, version, message)
	}
}

func (w *Cluster) ScheduledUpgrade() string {
	live := &corev1.ConfigMap{}
	w.Get(desired.LiveName(Name), live)
	return live.Data[desired.UpgradeKey]
}

func OfTheFirstRelease(t *testing.T, spec string) (*Cluster, *controllers.Reconciler) {
	w := New(t, spec)
	for ordinal := range int32(4) {
		w.Released[ordinal] = true
	}
	w.StoreOldGenesis(1)
	r := w.Operator()
	w.UntilReady(r)
	for ordinal := range int32(4) {
		w.Released[ordinal] = false
	}
	w.Rounds(r, 2)
	return w, r
}

func (w *Cluster) WantLiveUpgrade(want string) {
	w.T.Helper()
	live := &corev1.ConfigMap{}
	w.Get(desired.LiveName(Name), live)
	if got := live.Data[desired.UpgradeKey]; got != want {
		w.T.Errorf("the nodes read the upgrade %q, want %q", got, want)
	}
}

// StoreOldGenesis gives a network that has not been reconciled yet the genesis of an older version of the protocol, with the
// keys of its accounts.
func (w *Cluster) StoreOldGenesis(version uint64) {
	w.T.Helper()
	r := w.Operator()
	for i := 0; i < 10 && len(w.Pods()) == 0; i++ {
		w.Must(w.Reconcile(r))
		w.Kubernetes()
	}

	n := w.Network()
	account := func(name string) chain.Address {
		key := keys.FromSeed(chain.Sum([]byte(name)))
		address := chain.Address(key.Public())
		w.Must(w.API.Create(w.T.Context(), desired.AccountSecret(n, name, keys.MarshalPrivatePEM(key), address.String())))
		return address
	}
	accounts := desired.Accounts{Treasury: account(desired.TreasuryName(Name))}
	var identities []chain.Identity
	for ordinal := range desired.Replicas(n) {
		identities = append(identities, w.Disks[desired.ClaimName(Name, ordinal)].Identity(string(n.UID), ordinal))
	}

	g, err := desired.Genesis(n, version, accounts, identities)
	w.Must(err)
	file, err := g.MarshalFile()
	w.Must(err)
	w.Must(w.API.Create(w.T.Context(), desired.GenesisConfigMap(n, file, g.Hash().String())))
}
