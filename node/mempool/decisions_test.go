package mempool_test

import (
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/mempool"
)

// setMinFee is a decision of the bank, which is the authority.
func (m *market) setMinFee(fee uint64) chain.Tx {
	next := m.last.Params
	next.MinFee = fee
	return chain.Tx{Kind: chain.TxDecide, From: bank.addr, Payload: chain.ParamsPayload(&m.last.Params, &next)}
}

func TestARaisedMinimumFeeDropsWhatPaysLessWithoutAnExecution(t *testing.T) {
	t.Parallel()
	m := newMarket(t, 10_000, mempool.Config{})
	underpaid := []*mempool.Tx{
		m.add(transfer(acme, shop, 0, 1, 19)), // with a ticket
		m.add(transfer(acme, shop, 1, 1, 19)),
		m.add(withNonce(deal(acme, part(mill, shop, euro, 1)), 2)),
		m.add(transfer(mill, shop, 5, 1, 19)), // behind a gap
		m.add(withFee(deal(mill, part(mill, shop, euro, 1), part(mill, acme, euro, 1)), 39)),
	}
	enough := m.add(transfer(shop, acme, 1, 1, 20))

	m.commit(m.sign(m.setMinFee(20)))

	m.hasDropped(chain.RefusedFee, underpaid...)
	m.selects(enough)
	for _, tx := range underpaid {
		m.refuses(tx.Raw, chain.RefusedFee)
	}
}

func TestAnOvertakenDecisionLeavesAndThePaymentBehindItNamesItsNonce(t *testing.T) {
	t.Parallel()
	m := newMarket(t, 10_000, mempool.Config{})
	overtaken := m.add(withNonce(m.setMinFee(8), 1))
	payment := m.add(transfer(bank, shop, 2, 1, 10))
	unaffected := m.add(freeze(acme, true))

	m.commit(m.sign(m.setMinFee(9)))

	m.hasDropped(chain.RefusedBadParams, overtaken)
	m.selects(unaffected)
	if missing := m.pool.MissingNonces(payment.ID); len(missing) != 1 || missing[0] != 1 {
		t.Errorf("the payment waits for the nonces %v, want 1", missing)
	}
}
