package httpapi

import (
	"errors"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// batchOutcomes is the state of the transactions of one PUT /transactions. Those with the same id share one outcome.
type batchOutcomes struct {
	height uint64 // the last final height that the outcomes consider
	delay  string

	txs      []TxRef            // those that could be decoded, each id once
	outcomes []api.BatchOutcome // of txs in their order, and then of the items that could not be decoded
	items    []int              // for each item of the request, the index of its outcome
}

// newBatchOutcomes converts what the pool has said about the items of a request.
func newBatchOutcomes(height uint64, raws [][]byte, results []Submitted) *batchOutcomes {
	n := len(results)
	b := &batchOutcomes{height: height, txs: make([]TxRef, 0, n), outcomes: make([]api.BatchOutcome, 0, n), items: make([]int, n)}

	indexOf := make(map[chain.Hash]int, n)
	for i, r := range results {
		index, repeated := indexOf[r.ID]
		switch {
		case r.ID.IsZero():
			continue
		case !repeated:
			index = len(b.txs)
			indexOf[r.ID] = index
			b.txs = append(b.txs, refOf(r.ID, raws[i]))
			b.outcomes = append(b.outcomes, outcomeOf(r.Err))
		case r.Err == nil: // for a repeated id, "duplicate" may only mean that the batch has it already
			b.outcomes[index] = outcomeOf(nil)
		}
		b.items[i] = index
	}

	for i, r := range results {
		if !r.ID.IsZero() {
			continue
		}
		if raws[i] == nil {
			r.Err = malformed("the transaction is not hexadecimal")
		}
		b.items[i] = len(b.outcomes)
		b.outcomes = append(b.outcomes, outcomeOf(r.Err))
	}
	return b
}

// refOf reads the sender, the nonce and the name of a transaction that the pool has decoded, so no step can fail.
func refOf(id chain.Hash, raw []byte) TxRef {
	_, body, _ := chain.CutArray(raw)
	count, fields, _ := chain.CutArray(body)
	_, fields, _ = chain.CutUint(fields) // the kind
	from, fields, _ := chain.CutBytes(fields, len(chain.Address{}))
	nonce, _, _ := chain.CutUint(fields)
	ref := TxRef{ID: id, From: chain.Address(from), Nonce: nonce}
	if count > namelessFields {
		ref.Name = nameOf(fields)
	}
	return ref
}

// namelessFields is the number of fields of an encoded transaction without a name.
const namelessFields = 9

// nameOf reads the tag of the name from the fields of a transaction, which begin with its nonce.
func nameOf(fields []byte) chain.Tag {
	_, fields, _ = chain.CutUint(fields)
	_, fields, _ = chain.CutBytes(fields, len(chain.Address{}))
	for range 3 { // amount, fee and expiry
		_, fields, _ = chain.CutUint(fields)
	}

	var tx chain.Tx
	for _, field := range []*[]byte{&tx.Memo, &tx.Payload, &tx.Name} {
		*field, fields, _ = chain.CutBytes(fields, len(fields))
	}
	name, _ := tx.ReadName()
	return name.Tag
}

// outcomeOf converts the error of a submission, which is nil or a refusal. The outcome has no id.
func outcomeOf(err error) api.BatchOutcome {
	refusal, refused := errors.AsType[*chain.Refusal](err)
	if !refused || refusal.Code == chain.RefusedDuplicate {
		return api.BatchOutcome{Status: api.OutcomePending}
	}

	out := api.BatchOutcome{Status: api.OutcomeRefused, Code: string(refusal.Code), Message: refusal.Message}
	if refusal.Details != nil {
		out.Details = &refusalError(refusal).body.Details
	}
	return out
}

// has reports whether a transaction has a status.
func (b *batchOutcomes) has(status string) bool {
	return slices.ContainsFunc(b.outcomes, func(o api.BatchOutcome) bool { return o.Status == status })
}

// update applies what the chain has found out about b.txs.
func (b *batchOutcomes) update(found *Finality) {
	b.height = found.Height
	for i, height := range found.Blocks {
		if height > 0 {
			b.outcomes[i] = api.BatchOutcome{Status: api.OutcomeFinal, Height: height}
		}
	}
}

func (b *batchOutcomes) answer() *api.BatchOutcomes {
	out := &api.BatchOutcomes{Height: b.height, Delay: b.delay, Outcomes: make([]api.BatchOutcome, len(b.items))}
	for i, index := range b.items {
		out.Outcomes[i] = b.outcomes[index]
		if index < len(b.txs) {
			out.Outcomes[i].Id = &b.txs[index].ID
		}
	}
	return out
}
