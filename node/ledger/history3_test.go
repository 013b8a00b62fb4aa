package ledger

import (
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger/reference"
)

// These histories reach version 3 at their start or from an earlier version, and mix all kinds of transaction.
func TestLedgerAndReferenceAgreeOnEveryHistoryOfVersion3(t *testing.T) {
	t.Parallel()
	mostBlocks := 40
	if testing.Short() {
		mostBlocks = 5
	}

	rapid.Check(t, func(t *rapid.T) {
		h := beginHistory(t)
		h.actors = h.actors[:4]
		h.upgrade = min(h.upgrade, 3)
		h.third = h.upgrade + rapid.Uint64Range(0, 2).Draw(t, "version 3")
		if h.reference.Version == 1 {
			h.third++
		}
		for h.system.Height < h.third {
			h.next()
		}

		h.issueOfEachControl()
		for range rapid.IntRange(mostBlocks/2, mostBlocks).Draw(t, "blocks") {
			h.next()
		}
		h.moveEverything(h.anybody("owner").address())
		if h.root != h.naiveRoot() {
			t.Fatalf("state root %s, over all values by definition %s", h.root, h.naiveRoot())
		}
	})
}

// addAgreed adds a block of transactions that enough keys sign, and returns how many of them applied.
func (h *history) addAgreed(txs ...chain.Tx) int {
	b := h.header(1, 0)
	b.Certificate = h.certificate(^uint64(0))
	for i, tx := range txs {
		tx.Nonce = chain.LastTicket - b.Header.Height<<8 - uint64(i)
		tx.ValidUntil = b.Header.Time
		b.Txs = append(b.Txs, chain.Encode(h.withSigners(tx, h.enoughSigners(&tx), false)))
	}
	h.add(b)
	return len(b.Txs)
}

func (h *history) issueOfEachControl() {
	var txs []chain.Tx
	for _, control := range []chain.Control{chain.ControlFreeze, chain.ControlNone, chain.ControlAllowlist} {
		issue := chain.Issue{Name: "BOLT", Limit: oneOf(h, "limit", 1000, chain.MaxSupply), Control: control}
		txs = append(txs, chain.Tx{Kind: chain.TxIssue, From: h.anybody("issuer").address(), Payload: chain.IssuePayload(issue)})
	}
	h.addAgreed(txs...)
}

// moveEverything shows that enough keys can always move every unfrozen balance and replace all keys. An account that
// has done nothing pays the fees.
func (h *history) moveEverything(owner chain.Address) {
	sponsor := h.people[len(h.people)-1].address()
	has := balances(h.reference)

	var parts []chain.Part
	for _, who := range h.holdersOf(owner) {
		if has[who] <= 0 || h.reference.Holdings[who].Frozen {
			continue
		}
		to := sponsor
		if who.Asset != chain.POS {
			to = h.reference.Assets[who.Asset].Issuer
		}
		parts = append(parts, chain.Part{From: owner, To: to, Asset: who.Asset, Amount: uint64(has[who])})
	}

	var txs []chain.Tx
	if len(parts) > 0 {
		txs = append(txs, chain.Tx{Kind: chain.TxDeal, From: sponsor, Payload: chain.DealPayload(parts)})
	}
	change := chain.KeysPayload(h.account(owner).Serial+1, chain.OwnKeys(newPerson(98).address()))
	txs = append(txs, chain.Tx{Kind: chain.TxKeys, From: sponsor, To: owner, Payload: change})
	if applied := h.addAgreed(txs...); applied != len(txs) {
		h.Fatalf("with enough keys of %s, only %d of %d transactions apply", owner, applied, len(txs))
	}
}

// consent is what the transactions of a block allow, worked out from their signers alone.
type consent struct {
	keys     map[chain.Address]chain.Keys       // as they are before the transaction at hand, where the block changed them
	given    map[reference.Holder]reference.Int // with the agreement of the holder
	taken    map[reference.Holder]reference.Int // by an issuer with control
	switched map[reference.Holder]bool          // frozen or unfrozen by such an issuer
}

func (h *history) consentIn(before *reference.Ledger, out *Outcome) *consent {
	c := &consent{
		map[chain.Address]chain.Keys{}, map[reference.Holder]reference.Int{}, map[reference.Holder]reference.Int{},
		map[reference.Holder]bool{},
	}
	for _, s := range out.Txs {
		t := &s.Tx
		agrees := func(account chain.Address, admin bool) bool {
			keys, changed := c.keys[account]
			if !changed {
				keys = before.KeysOf(account)
			}
			return reaches(s, account, keys, admin)
		}
		controls := func(id chain.AssetID) bool {
			asset := h.reference.Assets[id]
			return asset.Issuer == t.From && asset.Control != 0 && agrees(t.From, true)
		}

		if agrees(t.From, false) {
			add(c.given, t.From, chain.POS, t.Cost())
		}
		switch t.Kind {
		case chain.TxDeal:
			for _, p := range t.Payments() {
				if agrees(p.From, h.reference.Assets[p.Asset].Issuer == p.From) {
					add(c.given, p.From, p.Asset, p.Amount)
				}
			}
		case chain.TxTake:
			if take, err := t.Take(); err == nil && controls(take.Asset) {
				add(c.taken, t.To, take.Asset, take.Amount)
			}
		case chain.TxFreeze:
			if freeze, err := t.Freeze(); err == nil && controls(freeze.Asset) {
				c.switched[reference.Holder{Account: t.To, Asset: freeze.Asset}] = true
			}
		case chain.TxKeys:
			change, err := t.KeysChange()
			if err != nil || !agrees(t.To, true) || !reaches(s, t.To, change.Keys, true) {
				h.Fatalf("block %d changes the keys of %s without the admin keys, old and new", h.system.Height, t.To)
			}
			c.keys[t.To] = change.Keys
		default:
		}
	}
	return c
}

func add(sums map[reference.Holder]reference.Int, account chain.Address, asset chain.AssetID, amount uint64) {
	who := reference.Holder{Account: account, Asset: asset}
	sums[who] = sums[who].Plus(reference.N(amount))
}

// reaches reports whether enough of some keys have signed for an account.
func reaches(s *chain.SignedTx, account chain.Address, keys chain.Keys, admin bool) bool {
	signed := uint64(0)
	for _, key := range keys.Keys {
		if slices.Contains(s.Signers(), chain.Signer{Account: account, Key: key}) {
			signed++
		}
	}
	return signed >= keys.Admin || !admin && signed >= keys.Pay
}

// holdForAssets checks the promises of version 3 after a block. They hold in the earlier versions too.
func (h *history) holdForAssets(before *reference.Ledger, out *Outcome) {
	height := h.system.Height
	for _, s := range out.Txs {
		name, _ := s.Tx.ReadName()
		nonce := reference.Ticket{Account: s.Tx.From, Nonce: s.Tx.Nonce, Tag: reference.Tag(name.Tag)}
		if h.used[nonce] {
			h.Fatalf("block %d uses %v again", height, nonce)
		}
		h.used[nonce] = true
	}

	allowed, affected := h.consentIn(before, out), out.Affected()
	old := balances(before)
	sums := map[chain.AssetID]int64{}
	for who, balance := range balances(h.reference) {
		sums[who.Asset] += balance
		loss := reference.N(uint64(max(old[who]-balance, 0)))
		if allowed.given[who].Plus(allowed.taken[who]).Less(loss) {
			h.Fatalf("block %d: %v loses %s without agreeing", height, who, loss)
		}

		wasFrozen, isFrozen := h.frozenIn(before, who), h.frozenIn(h.reference, who)
		onlyTaken := balance <= old[who] && loss.String() == allowed.taken[who].String()
		if !allowed.switched[who] && (wasFrozen != isFrozen || wasFrozen && !onlyTaken) {
			h.Fatalf("block %d: %v goes from %d (frozen: %t) to %d (frozen: %t)", height, who, old[who], wasFrozen, balance, isFrozen)
		}

		_, hasNewKeys := allowed.keys[who.Account]
		if (!loss.IsZero() || wasFrozen != isFrozen || hasNewKeys) && !slices.Contains(affected, who.Account) {
			h.Fatalf("block %d does not report that it affects %v", height, who)
		}
	}

	for id, asset := range h.reference.Assets {
		outstanding := h.reference.HoldingOf(asset.Issuer, id).Amount
		if sums[id] != 0 || asset.Limit.Less(outstanding) {
			h.Fatalf("block %d: the balances of %s sum to %d, and %s of %s are outstanding", height, id, sums[id], outstanding, asset.Limit)
		}
	}
}

// frozenIn reports whether a holding is frozen in a ledger, which may be from before its asset was issued.
func (h *history) frozenIn(b *reference.Ledger, who reference.Holder) bool {
	if holding, ok := b.Holdings[who]; ok {
		return holding.Frozen
	}
	asset := h.reference.Assets[who.Asset]
	return asset.Control == 2 && asset.Issuer != who.Account
}
