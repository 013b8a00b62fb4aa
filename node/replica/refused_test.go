package replica_test

import (
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/replica"
)

var (
	customer = seeded(90, 0)
	euro     = chain.AssetAt(2, 0)
)

// bank is a lone validator on version 3. The faucet has issued euros, and the customer has 1000.
type bank struct {
	*machine
	t       *testing.T
	tickets uint64
}

func newBank(t *testing.T, minTxs, maxIdle uint64) *bank {
	t.Helper()
	g := network(func(g *chain.Genesis) {
		g.Params.MinTxs, g.Params.MaxIdle = minTxs, maxIdle
		g.Accounts = append(g.Accounts, chain.GenesisAccount{Address: customer.Public(), Balance: 1 << 30})
	})
	w := newRecorder()
	w.upgrade = replica.Upgrade{Version: 3, Height: 1}
	m, err := bootInto(g, newDisk(t), w, true)
	must(t, err)
	t.Cleanup(func() { must(t, m.close()) })
	m.bulk = int(minTxs)
	must(t, m.reach(1))

	b := &bank{machine: m, t: t}
	issue := chain.IssuePayload(chain.Issue{Name: "EURB", Limit: 1000, Control: chain.ControlFreeze})
	for _, tx := range []chain.Tx{{Kind: chain.TxIssue, Payload: issue}, euros(faucet, customer, 1000)} {
		b.urgent(faucet, tx)
		must(t, m.pay())
	}
	m.executions = 0
	return b
}

func euros(from, to keys.PrivateKey, amount uint64) chain.Tx {
	part := chain.Part{From: from.Public(), To: to.Public(), Asset: euro, Amount: amount}
	return chain.Tx{Kind: chain.TxDeal, Payload: chain.DealPayload([]chain.Part{part})}
}

// send offers a transaction with a new ticket, at a multiple of the least fee.
func (b *bank) send(from keys.PrivateKey, tx chain.Tx, price uint64) {
	b.t.Helper()
	b.tickets++
	tx.From, tx.Nonce, tx.ValidUntil = from.Public(), chain.FirstTicket+b.tickets, 1000
	tx.Fee = price * b.genesis.Params.MinFee * tx.Weight(2)
	signers := []keys.PrivateKey{from}
	if tx.Kind == chain.TxKeys {
		signers = append(signers, account) // the new key
	}

	signed := &chain.SignedTx{Tx: tx}
	for _, key := range signers {
		by := chain.Signer{Account: tx.From, Key: key.Public()}
		must(b.t, signed.AddApproval(chain.Approve(b.genesis.Hash(), tx.ID(), by, key.Sign)))
	}
	_, err := b.replica.Pool().Add(chain.Encode(signed))
	must(b.t, err)
}

func (b *bank) urgent(from keys.PrivateKey, tx chain.Tx) { b.send(from, tx, 10) }

func (b *bank) customerPays() { b.send(customer, euros(customer, account, 1), 1) }

func freezeOfCustomer() chain.Tx {
	return chain.Tx{Kind: chain.TxFreeze, To: customer.Public(), Payload: chain.FreezePayload(euro, true)}
}

func takeOfAll() chain.Tx {
	return chain.Tx{Kind: chain.TxTake, To: customer.Public(), Payload: chain.TakePayload(euro, 1000)}
}

func TestABlockTakesTwoExecutionsWhileRefusedPaymentsKeepArriving(t *testing.T) {
	t.Parallel()
	rekey := chain.Tx{Kind: chain.TxKeys, To: customer.Public(), Payload: chain.KeysPayload(1, chain.OwnKeys(account.Public()))}
	for name, c := range map[string]struct {
		from   keys.PrivateKey
		tx     chain.Tx
		minTxs uint64
		want   chain.RefusalCode
	}{
		"a freeze":                     {faucet, freezeOfCustomer(), 1, chain.RefusedFrozen},
		"a freeze that leaves too few": {faucet, freezeOfCustomer(), 2, chain.RefusedFrozen},
		"a take":                       {faucet, takeOfAll(), 1, chain.RefusedBalance},
		"a change of keys":             {customer, rekey, 1, chain.RefusedSignature},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			b := newBank(t, c.minTxs, 60_000)
			next := b.height() + 1
			b.customerPays()
			b.urgent(c.from, c.tx)
			b.duringExecution = func() {
				if b.executions < 100 {
					b.customerPays()
				}
			}

			b.replica.PoolChanged()

			if b.height() != next || b.executions != 2 {
				t.Fatalf("at height %d after %d executions, want %d after 2", b.height(), b.executions, next)
			}
			if len(b.drops) != 3 {
				t.Errorf("%d payments were reported as refused, want all 3", len(b.drops))
			}
			for _, got := range b.drops {
				if want := (drop{why: c.want, decided: next}); got != want {
					t.Errorf("a payment left with %+v, want %+v: only a final block refuses it", got, want)
				}
			}
		})
	}
}

func TestAFreezeComesLastIfTheBlockNeedsThePaymentsOfItsHolder(t *testing.T) {
	t.Parallel()
	b := newBank(t, 2, 0)
	next := b.height() + 1
	b.customerPays()
	b.urgent(faucet, freezeOfCustomer())

	b.replica.PoolChanged()

	if waiting := b.replica.Pool().Executable(); b.height() != next || waiting > 0 || len(b.drops) > 0 {
		t.Errorf("at height %d of %d, %d transactions wait and %d were dropped", b.height(), next, waiting, len(b.drops))
	}
}

func TestAPoolThatGivesNoValidBlockIsTriedOnceASecond(t *testing.T) {
	t.Parallel()
	b := newBank(t, 2, 0)
	before := b.height()
	b.urgent(faucet, takeOfAll()) // which no payment may evade

	const seconds = 5
	for range seconds * 20 {
		b.customerPays()
		b.replica.PoolChanged()
		b.pass(50)
	}
	if b.height() != before || b.executions > 2*(2+seconds) {
		t.Errorf("%d blocks and %d executions in %d s", b.height()-before, b.executions, seconds)
	}

	must(t, b.transfer())
	b.pass(1050)
	if b.height() != before+1 {
		t.Errorf("%d blocks after a valid transfer has arrived, want 1", b.height()-before)
	}
}

func TestAValidatorThatHearsNoQuorumTriesItsPoolOnce(t *testing.T) {
	t.Parallel()
	g := network(func(g *chain.Genesis) {
		away := seeded(2, 0).Public()
		g.Validators = append(g.Validators, chain.GenesisValidator{Address: away, Keys: chain.ValidatorKeys{
			Consensus: seeded(2, 1).Public(), VRF: seeded(2, 2).Public(), Peer: seeded(2, 3).Public(),
		}})
		g.Bonds = append(g.Bonds, chain.GenesisBond{Staker: faucet.Public(), Validator: away, Amount: 1_000_000})
	})
	m, err := bootInto(g, newDisk(t), newRecorder(), true)
	must(t, err)
	stake := chain.Tx{Kind: chain.TxStake, From: faucet.Public(), Nonce: 1, To: account.Public(), Amount: 5, Fee: g.Params.MinFee}
	_, err = m.replica.Pool().Add(chain.SignTx(g.Hash(), &stake, faucet.Sign))
	must(t, err)

	m.pass(5000)

	if m.executions != 1 {
		t.Errorf("%d executions, want 1", m.executions)
	}
	must(t, m.close())
}
