package ledger

import (
	"maps"
	"slices"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger/reference"
)

// unusable is an address that no private key has: a point of small order.
var unusable = chain.Address{1}

// stranger is an address without a record in any genesis.
var stranger = newPerson(99).address()

// rarely is true in about one of so many draws. rapid prefers the ends of a range, so it is true in the middle.
func (h *history) rarely(label string, oneIn int) bool {
	return rapid.IntRange(0, oneIn/2).Draw(h.T, label) == oneIn/4
}

func oneOf[T any](h *history, label string, of ...T) T { return rapid.SampledFrom(of).Draw(h.T, label) }

// anythingOfVersion3 is a signed transaction of any kind, most often one that applies.
func (h *history) anythingOfVersion3(b *chain.Block) []byte {
	tx := chain.Tx{From: h.anybody("from").address(), ValidUntil: b.Header.Time}
	tx.Kind = oneOf(h, "kind", chain.TxDeal, chain.TxDeal, chain.TxKeys, chain.TxFreeze, chain.TxTake, 0, 0, chain.TxIssue, chain.TxDeal)
	switch tx.Kind {
	case chain.TxDeal:
		tx.Payload = chain.DealPayload(h.someParts())
	case chain.TxIssue:
		tx.Memo = []byte("about")
		tx.Payload = chain.IssuePayload(chain.Issue{
			Name: "EURB", Limit: oneOf(h, "limit", 1000, 10, chain.MaxSupply), Control: oneOf[chain.Control](h, "control", 0, 1, 2),
		})
	case chain.TxKeys:
		tx.To, tx.Payload = h.someKeysChange()
	case chain.TxFreeze, chain.TxTake:
		h.someControl(&tx)
	default:
		tx = h.anything(b)
	}

	tx.Nonce = h.nextNonce(b, tx.From)
	if tx.Check() != nil { // such as parts that sum to more than the largest supply
		tx = h.anything(b)
	}
	if rapid.Bool().Draw(h.T, "ticket") {
		tx.Nonce = oneOf(h, "ticket", chain.FirstTicket+b.Header.Height, chain.FirstTicket, chain.LastTicket, chain.LastTicket+1,
			chain.FirstTicket+b.Header.Time, chain.FirstTicket+b.Header.Time+1)
	}

	signers := h.someSigners(&tx)
	signed := h.withSigners(tx, signers, rapid.Bool().Draw(h.T, "plain signature"))
	if signed.Tx.Fee > 0 && h.rarely("low fee", 30) {
		signed.Tx.Fee--
	}
	return chain.Encode(signed)
}

// anyAddress is most often that of an actor other than one.
func (h *history) anyAddress(label string, not chain.Address) chain.Address {
	if h.rarely("outsider", 40) {
		return oneOf(h, label, stranger, unusable)
	}
	others := slices.DeleteFunc(slices.Clone(h.actors), func(p person) bool { return p.address() == not })
	return oneOf(h, label, others...).address()
}

// anyAsset is most often one that exists.
func (h *history) anyAsset() chain.AssetID {
	if len(h.reference.Assets) == 0 || h.rarely("no asset", 40) {
		return oneOf(h, "asset", chain.POS, chain.AssetAt(h.system.Height+1, 0), 7)
	}
	return oneOf(h, "asset", slices.Sorted(maps.Keys(h.reference.Assets))...)
}

// anyAmount is most often one that an account can give.
func (h *history) anyAmount(from chain.Address, id chain.AssetID) uint64 {
	has := h.account(from).Balance
	if asset, ok := h.reference.Assets[id]; ok {
		has = h.reference.HoldingOf(from, id).Amount.Uint64()
		if asset.Issuer == from {
			has = asset.Limit.Uint64() - has
		}
	}
	return min(max(oneOf(h, "amount", 1, has/4, has/2, has, has+1, 2), 1), chain.MaxSupply)
}

func (h *history) someParts() (parts []chain.Part) {
	for range oneOf(h, "parts", 1, 2, 2, 3, 5) {
		p := chain.Part{From: h.anyAddress("giver", chain.Address{})}
		if !h.rarely("POS", 4) {
			p.Asset = h.anyAsset()
		}
		if asset, ok := h.reference.Assets[p.Asset]; ok && h.reference.HoldingOf(p.From, p.Asset).Amount.IsZero() && !h.rarely("empty", 10) {
			p.From = asset.Issuer
		}
		p.To = h.anyAddress("receiver", p.From)
		p.Amount = h.anyAmount(p.From, p.Asset)
		parts = append(parts, p)
	}
	return parts
}

func (h *history) someKeysChange() (account chain.Address, payload []byte) {
	account = h.anyAddress("account", chain.Address{})
	serial := h.account(account).Serial + 1
	if h.rarely("wrong serial", 10) {
		serial = oneOf(h, "serial", serial+1, max(serial-1, 1))
	}

	var list []chain.Address
	for range rapid.IntRange(1, 3).Draw(h.T, "keys") {
		list = append(list, h.anyAddress("key", chain.Address{}))
	}
	slices.SortFunc(list, chain.Address.Compare)
	list = slices.Compact(list)

	admin := rapid.Uint64Range(1, uint64(len(list))).Draw(h.T, "admin")
	pay := rapid.Uint64Range(1, admin).Draw(h.T, "pay")
	return account, chain.KeysPayload(serial, chain.Keys{Pay: pay, Admin: admin, Keys: list})
}

// someControl makes a freeze or a take.
func (h *history) someControl(tx *chain.Tx) {
	id := h.anyAsset()
	if asset, ok := h.reference.Assets[id]; ok && !h.rarely("not the issuer", 10) {
		tx.From = asset.Issuer
	}
	tx.To = h.anyAddress("holder", tx.From)

	if tx.Kind == chain.TxTake {
		tx.Payload = chain.TakePayload(id, h.anyAmount(tx.To, id))
		return
	}
	tx.Payload = chain.FreezePayload(id, rapid.Bool().Draw(h.T, "frozen"))
}

// someSigners are most often just enough. Sometimes one is missing, or one is added that may not count.
func (h *history) someSigners(tx *chain.Tx) []chain.Signer {
	signers := h.enoughSigners(tx)
	switch {
	case h.rarely("too few", 12):
		at := rapid.IntRange(0, len(signers)-1).Draw(h.T, "missing")
		return slices.Delete(signers, at, at+1)
	case h.rarely("another", 12):
		return append(signers, chain.Signer{Account: h.anybody("account").address(), Key: h.anybody("key").address()})
	case tx.Kind == chain.TxEnter && rapid.Bool().Draw(h.T, "node key"):
		at := slices.IndexFunc(h.people, func(p person) bool { return p.address() == tx.From })
		return []chain.Signer{{Account: tx.From, Key: h.people[at].peer.Public()}}
	}
	return signers
}

// enoughSigners are the first keys of each quorum, or the sender alone if the transaction names no asset that exists.
func (h *history) enoughSigners(tx *chain.Tx) (signers []chain.Signer) {
	agreement, err := tx.Agreement(directory(h.world, &assetCache{}))
	if err != nil {
		return []chain.Signer{{Account: tx.From, Key: tx.From}}
	}
	for _, q := range agreement {
		for _, key := range q.Keys[:q.Threshold] {
			signers = append(signers, chain.Signer{Account: q.Account, Key: key})
		}
	}
	return signers
}

// withSigners adds signatures that nothing verifies, and the least fee. plain lets the sender's own key use Signature.
func (h *history) withSigners(tx chain.Tx, signers []chain.Signer, plain bool) *chain.SignedTx {
	signed := &chain.SignedTx{Tx: tx}
	if plain && slices.Contains(signers, chain.Signer{Account: tx.From, Key: tx.From}) {
		signed.Signature = unverified
	}
	for _, by := range signers {
		if err := signed.AddApproval(chain.Approval{Account: by.Account, Key: by.Key, Signature: unverified}); err != nil {
			break // it has the most approvals
		}
	}
	if tx.Kind != chain.TxEnter {
		signed.Tx.Fee = h.reference.Next.MinFee * signed.Weight()
	}
	return signed
}

// holdersOf lists what an account has of POS and of each asset.
func (h *history) holdersOf(account chain.Address) []reference.Holder {
	all := []reference.Holder{{Account: account}}
	for _, id := range slices.Sorted(maps.Keys(h.reference.Assets)) {
		all = append(all, reference.Holder{Account: account, Asset: id})
	}
	return all
}
