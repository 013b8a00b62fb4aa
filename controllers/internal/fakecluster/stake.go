package fakecluster

import (
	"context"
	"errors"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/upgrade"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/ledger"
	"github.com/posnet/posnet/node/ledger/tree"
	"github.com/posnet/posnet/node/stake"
)

// Ledger is the state of the chain that the fake nodes share, under the real rules.
type Ledger struct {
	Hash   chain.Hash
	values map[string][]byte
	tree   *tree.Flat
	Last   *ledger.Outcome
	Pool   [][]byte
	Sets   stake.SetCache
}

func (l *Ledger) Get(key []byte) ([]byte, error) { return l.values[string(key)], nil }

func (l *Ledger) store(out *ledger.Outcome) error {
	for _, kv := range out.Changes {
		l.values[string(kv.Key)] = kv.Value
	}
	l.Last = out
	_, err := l.tree.Commit(out.Tree)
	return err
}

// ledgerOf is the chain that a node is on.
func (w *Cluster) ledgerOf(d *Disk) *Ledger {
	w.mu.Lock()
	defer w.mu.Unlock()
	if w.Ledger == nil || w.Ledger.Hash != d.Hash {
		out, err := ledger.FromGenesis(d.StartedFrom)
		w.Must(err)
		w.Ledger = &Ledger{Hash: d.Hash, values: map[string][]byte{}, tree: tree.NewFlat(nil)}
		w.Must(w.Ledger.store(out))
	}
	return w.Ledger
}

func (l *Ledger) version() uint64 { return ledger.Version(&l.Last.Params, &l.Last.System) }

// Forge makes blocks of what waits, and of what the nodes do by themselves, as long as there is a quorum.
func (w *Cluster) Forge(blocks int) {
	w.T.Helper()
	live := &corev1.ConfigMap{}
	registers := w.Get(desired.LiveName(Name), live) && live.Data[desired.RegisterKey] == "true"
	for range blocks {
		l, votes := w.Ledger, uint64(0)
		for _, d := range w.Nodes() {
			i, member := l.Last.Next.Index(d.AccountKey.Public())
			if member && d.Hash == l.Hash {
				votes += l.Last.Next.At(i).Stake
			}
			if !member {
				w.join(l, d, registers)
			}
		}
		if w.Stuck || !l.Last.Next.Quorum(votes) {
			return
		}
		in := ledger.Input{
			Genesis: l.Hash, Height: l.Last.System.Height + 1, Time: l.Last.System.Time + 1000, Forger: l.Last.Next.At(0).Address, Seed: l.Last.System.Seed,
			Txs: l.Pool, Sets: &l.Sets, Refused: func(int, error) {},
		}
		if w.missesTurns {
			w.drawForger(l, &in)
		}
		for next := l.version() + 1; next <= chain.HeaderVersion; next++ {
			isPossible := next == l.version()+1 || (in.Height == 1 && l.version() == 2)
			from := upgrade.ScheduledHeight(live.Data[desired.UpgradeKey], int64(next))
			if isPossible && from > 0 && w.Height()+1 >= from {
				in.Version = next
			}
		}
		out, err := ledger.Apply(l, l.tree, in)
		w.Must(err)
		w.Must(l.store(out))
		l.Pool = nil
	}
}

// drawForger gives a block to the first winner of the lottery that is online.
func (w *Cluster) drawForger(l *Ledger, in *ledger.Input) {
	set, online := l.Last.Next, w.online(l.Hash)
	for ; ; in.Round++ {
		in.Forger = set.At(set.Winner(in.Seed, in.Height, in.Round)).Address
		if online[in.Forger] {
			return
		}
	}
}

// join does what a node does for its own validator.
func (w *Cluster) join(l *Ledger, d *Disk, registers bool) {
	address := d.AccountKey.Public()
	own, err := ledger.ReadAccount(l, address)
	w.Must(err)
	send := func(tx chain.Tx) bool {
		tx.From, tx.To, tx.Nonce, tx.ValidUntil = address, address, own.Nonce+1, 1<<50
		if new(ledger.DryRunner).Try(l, l.Hash, &tx) != nil {
			return false
		}
		l.Pool = append(l.Pool, chain.Encode(&chain.SignedTx{Tx: tx, Signature: d.AccountKey.Sign(chain.TxMessage(l.Hash, &tx))}))
		return true
	}
	if send(chain.Tx{Kind: chain.TxEnter}) || !registers || own.Balance < l.Last.Params.MinFee {
		return
	}
	r := chain.Registration{Keys: d.Keys()}
	m := chain.RegistrationMessage(l.Hash, address, &r.Keys)
	r.ConsensusProof, r.VRFProof, r.PeerProof = d.Consensus.Sign(m), d.Vrf.Sign(m), d.Peer.Sign(m)
	send(chain.Tx{Kind: chain.TxRegister, Fee: l.Last.Params.MinFee, Payload: chain.Encode(&r)})
}

// addresses are those of all validators that there ever were.
func (w *Cluster) addresses(g *chain.Genesis) (all []chain.Address) {
	for _, v := range g.Validators {
		all = append(all, v.Address)
	}
	for _, a := range w.Known {
		if !slices.Contains(all, a) {
			all = append(all, a)
		}
	}
	return all
}

// Nodes are the disks of those that answer, in the order of their pods, and then those of other owners.
func (w *Cluster) Nodes() (disks []*Disk) {
	pods, err := w.Running()
	w.Must(err)
	for i := range pods {
		if d, _, err := w.Host(pods[i].Status.PodIP); err == nil && d.StartedFrom != nil {
			disks = append(disks, d)
		}
	}
	for _, o := range w.Others {
		if !o.Away {
			disks = append(disks, o.Disk)
		}
	}
	return disks
}

// validators reads those of the state.
func (l *Ledger) validators(registered []chain.Address) (all []chainclient.Validator) {
	for _, a := range registered {
		var v ledger.Validator
		if found, err := ledger.Load(l, ledger.ValidatorKey(a), &v); err != nil || !found {
			continue
		}
		one := chainclient.Validator{Address: a, Bonded: v.Bonded, Shares: v.Shares, Jailed: v.JailedAt != 0, Barred: v.Record.Barred != 0}
		one.Missed, one.ConsensusKey = v.Record.Missed, v.Keys.Consensus
		if i, ok := l.Last.Next.Index(a); ok {
			one.Stake = l.Last.Next.At(i).Stake
		}
		all = append(all, one)
	}
	return all
}

// Params, Account and Submit are the other methods of Nodes.

func (w *Cluster) Params(_ context.Context, host, _ string) (*chain.Params, error) {
	d, _, err := w.Host(host)
	if err != nil || d.StartedFrom == nil {
		return nil, errors.Join(err, ErrDown)
	}
	p := w.ledgerOf(d).Last.Params
	return &p, nil
}

func (w *Cluster) Account(_ context.Context, host, _ string, a chain.Address) (*chainclient.Account, error) {
	d, _, err := w.Host(host)
	if err != nil || d.StartedFrom == nil {
		return nil, errors.Join(err, ErrDown)
	}
	l := w.ledgerOf(d)
	acc, err := ledger.ReadAccount(l, a)
	out := &chainclient.Account{Balance: acc.Balance, Nonce: acc.Nonce, Time: l.Last.System.Time, Bonds: map[chain.Address]uint64{}}
	for _, v := range w.addresses(d.StartedFrom) {
		var one ledger.Validator
		var b ledger.Bond
		if _, err := ledger.Load(l, ledger.ValidatorKey(v), &one); err != nil {
			return nil, err
		}
		if found, err := ledger.Load(l, ledger.BondKey(v, a), &b); err != nil {
			return nil, err
		} else if worth := ledger.BondValue(&one, &b); found && worth > 0 {
			out.Bonds[v] = worth
		}
	}
	out.Leaving = w.Leaving(a)
	present, serial, keysErr := ledger.ReadKeys(l, a)
	w.Must(keysErr)
	out.Keys, out.KeysChanged = present, serial > 0
	if own := l.validators([]chain.Address{a}); own != nil {
		out.Own = &own[0]
	}
	for _, raw := range l.Pool {
		tx, err := chain.DecodeTx(raw)
		w.Must(err)
		out.Waiting = out.Waiting || tx.Tx.From == a
	}
	return out, err
}

// Leaving is the unbonded stake that has yet to return to an account.
func (w *Cluster) Leaving(a chain.Address) (sum uint64) {
	var queue ledger.Unbonding
	_, err := ledger.Load(w.Ledger, ledger.UnbondingKey(), &queue)
	w.Must(err)
	for n := queue.First; n < queue.Next; n++ {
		var entry ledger.UnbondingEntry
		_, err := ledger.Load(w.Ledger, ledger.UnbondingEntryKey(n), &entry)
		w.Must(err)
		if entry.Staker == a {
			sum += entry.Amount
		}
	}
	return sum
}

func (w *Cluster) Submit(_ context.Context, host, _ string, raw []byte) error {
	if w.Before != nil {
		if err := w.Before("submit"); err != nil {
			return err
		}
	}
	d, _, err := w.Host(host)
	if err != nil || d.StartedFrom == nil {
		return errors.Join(err, ErrDown)
	}
	tx, err := chain.DecodeTx(raw)
	w.Must(err)
	l := w.ledgerOf(d)
	w.Must(ledger.CheckAgreement(l, tx))
	for _, a := range tx.Approvals {
		if !keys.Verify(a.Key, chain.ApprovalMessage(l.Hash, a.Account, tx.Tx.ID()), a.Signature) {
			return errors.New("an approval is not valid")
		}
	}
	if err := new(ledger.DryRunner).Try(l, l.Hash, &tx.Tx); err != nil {
		return err
	}
	l.Pool = append(l.Pool, raw)
	if w.After != nil {
		return w.After("submit")
	}
	return nil
}

// FromTreasury sends a transaction as a person with the treasury's key would.
func (w *Cluster) FromTreasury(tx chain.Tx) {
	w.T.Helper()
	stored := &corev1.Secret{}
	if !w.Get(desired.TreasuryName(Name), stored) {
		w.T.Fatal("there is no treasury")
	}
	key, err := keys.ParsePrivatePEM(stored.Data[desired.AccountKey])
	w.Must(err)
	own, err := ledger.ReadAccount(w.Ledger, key.Public())
	w.Must(err)
	tx.From, tx.Nonce, tx.Fee, tx.ValidUntil = key.Public(), own.Nonce+1, w.Ledger.Last.Params.MinFee, 1<<50
	w.Ledger.Pool = append(w.Ledger.Pool, chain.Encode(&chain.SignedTx{Tx: tx, Signature: key.Sign(chain.TxMessage(w.Ledger.Hash, &tx))}))
}
