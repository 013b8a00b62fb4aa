package fakecluster

import (
	"slices"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/ledger"
)

func (w *Cluster) SendFrom(d *Disk, tx chain.Tx) {
	w.T.Helper()
	own, err := ledger.ReadAccount(w.Ledger, d.AccountKey.Public())
	w.Must(err)
	tx.From, tx.Nonce, tx.ValidUntil = d.AccountKey.Public(), own.Nonce+1, 1<<50
	if tx.Kind != chain.TxEnter {
		tx.Fee = w.Ledger.Last.Params.MinFee
	}
	w.Ledger.Pool = append(w.Ledger.Pool, chain.Encode(&chain.SignedTx{Tx: tx, Signature: d.AccountKey.Sign(chain.TxMessage(w.Ledger.Hash, &tx))}))
	w.Forge(1)
}

func (w *Cluster) TreasuryBalance() uint64 {
	w.T.Helper()
	treasury := w.Disks[desired.ClaimName(Name, 0)].StartedFrom.Bonds[0].Staker
	account, err := w.Account(w.T.Context(), w.Pods()[0].Status.PodIP, "", treasury)
	w.Must(err)
	return account.Balance
}

func (w *Cluster) NewKey() keys.PrivateKey {
	w.T.Helper()
	key, err := keys.Generate(w.Entropy)
	w.Must(err)
	return key
}

func (w *Cluster) StoredTreasuryKey() keys.PrivateKey {
	w.T.Helper()
	stored := &corev1.Secret{}
	w.Get(desired.TreasuryName(Name), stored)
	key, err := keys.ParsePrivatePEM(stored.Data[desired.AccountKey])
	w.Must(err)
	return key
}

// StoreTreasuryKey replaces the treasury's Secret by one without labels, as the manual does. address may be empty.
func (w *Cluster) StoreTreasuryKey(key keys.PrivateKey, address string) {
	w.T.Helper()
	next := &corev1.Secret{
		Name: desired.TreasuryName(Name), Namespace: Namespace,
		Data: map[string][]byte{desired.AccountKey: keys.MarshalPrivatePEM(key)},
	}
	if address != "" {
		next.Data[desired.AddressKey] = []byte(address)
	}
	w.Must(client.IgnoreNotFound(w.API.Delete(w.T.Context(), next.DeepCopy())))
	w.Must(w.API.Create(w.T.Context(), next))
}

// ChangeTreasuryKeys hands the treasury from one key to others, of which pay must approve a payment, and all a decision.
func (w *Cluster) ChangeTreasuryKeys(present keys.PrivateKey, pay uint64, next ...keys.PrivateKey) {
	w.T.Helper()
	treasury, err := chain.ParseAddress(w.Network().Status.Treasury)
	w.Must(err)
	before, err := ledger.ReadAccount(w.Ledger, treasury)
	w.Must(err)
	var listed []chain.Address
	for _, key := range next {
		listed = append(listed, key.Public())
	}
	wanted, err := chain.NewKeys(pay, uint64(len(listed)), listed...)
	w.Must(err)

	signed := &chain.SignedTx{Tx: chain.Tx{
		Kind: chain.TxKeys, From: treasury, To: treasury, Nonce: before.Nonce + 1, Fee: 10 * w.Ledger.Last.Params.MinFee,
		ValidUntil: 1 << 50, Payload: chain.KeysPayload(before.Serial+1, wanted),
	}}
	for _, key := range slices.Concat(next, []keys.PrivateKey{present}) {
		by := chain.Signer{Account: treasury, Key: key.Public()}
		w.Must(signed.AddApproval(chain.Approve(w.Ledger.Hash, signed.Tx.ID(), by, key.Sign)))
	}
	w.Ledger.Pool = append(w.Ledger.Pool, chain.Encode(signed))
	w.Forge(1)

	if after, _ := ledger.ReadAccount(w.Ledger, treasury); after.Serial == before.Serial {
		w.T.Fatal("the chain has refused the change of keys")
	}
}

// OnVersion3 is a ready network whose accounts can change their keys.
func OnVersion3(t *testing.T, spec string) (*Cluster, *controllers.Reconciler) {
	t.Helper()
	w := New(t, spec)
	r := w.Operator()
	w.UntilReady(r)
	w.Rounds(r, 1)
	return w, r
}
