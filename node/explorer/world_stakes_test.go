package explorer_test

import (
	"context"

	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

// Stakes puts transactions of all kinds about stake into blocks, and returns their ids by kind, and by "bar" that which bars a validator.
func (w *world) Stakes() map[string]chain.Hash {
	spare, validator := httpapitest.Key(6), chain.Address(w.Validator.Public())
	params := chain.DefaultParams()
	params.Staking.AbsentLimit = 1000 // as on the solo chain
	params.SetDelay = 2
	present := params
	params.MinFee, params.Staking.Unbonding = 2000, 14*24*3600*1000
	nonces, ids := map[chain.Address]uint64{}, map[string]chain.Hash{}
	for _, step := range []struct {
		name string
		by   keys.PrivateKey
		tx   chain.Tx
	}{
		{"stake", w.Faucet, chain.Tx{Kind: chain.TxStake, To: validator, Amount: 100 * chain.UnitsPerPOS}},
		{"", w.Faucet, chain.Tx{Kind: chain.TxStake, To: w.Spare, Amount: 300 * chain.UnitsPerPOS}},
		{"", w.Faucet, chain.Tx{Kind: chain.TxTransfer, To: w.Spare, Amount: chain.UnitsPerPOS}},
		{"enter", spare, chain.Tx{Kind: chain.TxEnter, To: w.Spare}},
		{"adjust", w.Faucet, chain.Tx{Kind: chain.TxAdjust, To: validator, Payload: chain.TargetPayload(70 * chain.UnitsPerPOS)}},
		{"", w.Faucet, chain.Tx{Kind: chain.TxTransfer, To: w.Spare, Amount: chain.UnitsPerPOS}},
		{"decide", w.Validator, chain.Tx{Kind: chain.TxDecide, Payload: chain.ParamsPayload(&present, &params)}},
		{"bar", spare, chain.Tx{Kind: chain.TxDecide, To: w.Spare, Payload: chain.BarredPayload(true)}},
	} {
		by := chain.Address(step.by.Public())
		nonces[by]++
		if step.tx.Nonce = nonces[by]; step.tx.Kind != chain.TxEnter {
			step.tx.Fee = 1000
		}
		step.tx.ValidUntil = 4_070_908_800_000 // 2099
		id, err := w.Submit(context.Background(), w.Sign(step.by, step.tx))
		if err != nil {
			panic(err)
		}
		ids[step.name] = id
		w.Forge()
	}
	w.ForgeMany(2) // after which who was barred is out
	return ids
}
