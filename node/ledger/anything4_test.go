package ledger

import (
	"encoding/binary"
	"fmt"
	"slices"
	"strconv"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/node/chain"
)

// anythingOfVersion4 is a signed payment or cancellation. Names and memos come from small sets that change slowly, so that most
// have rivals, and some are still unused.
func (h *history) anythingOfVersion4(b *chain.Block) []byte {
	from := h.anyPayer().address()
	tag := h.anyTag(b)
	first := tag.Ticket() + 1 // of the first deal
	if h.rarely("the ticket of the next name", 10) {
		first = tag.Ticket() + ticketsPerName
	}

	tx := h.somePayments(b, from)
	tx.Nonce = tag.Ticket()
	n := chain.Name{
		Tag: tag, Content: chain.Tag{oneOf[byte](h, "content", 1, 1, 1, 2)}, Deals: 1, Also: first,
		Reference: oneOf(h, "reference", chain.Tag{}, chain.Reference(h.anyMemo(b))), Again: h.someAgain(&tx),
	}
	switch oneOf(h, "form", "deal", "single", "deal", "nameless", "cancellation", "deal", "single", "nameless") {
	case "deal":
		tx.Nonce = first + rapid.Uint64Range(0, 2).Draw(h.T, "deal")
		n.Deals, n.Also = oneOf[uint64](h, "deals", 2, 2, 1, 3, 1<<63), 0
	case "cancellation":
		tx = h.anyCancellation(from)
		tx.Nonce, tx.Memo = tag.Ticket(), h.anyMemo(b)
		n = chain.Name{Tag: tag, Also: first}
	case "nameless":
		tx.Nonce = oneOf(h, "nonce", h.nextNonce(b, from), first, tag.Ticket(), first+1)
		n = chain.Name{}
	}

	tx.ValidUntil = b.Header.Time
	if !n.Tag.IsZero() {
		tx.Name = n.Encode()
	}
	if !n.Tag.IsZero() && h.rarely("spoilt", 6) {
		h.spoil(&tx, n)
	}
	return chain.Encode(h.withSigners(tx, h.someSigners(&tx), rapid.Bool().Draw(h.T, "plain signature")))
}

// anyPayer is most often the same account, because only its names and invoices are rivals of each other.
func (h *history) anyPayer() person { return h.actors[oneOf(h, "payer", 0, 0, 0, 0, 0, 1)] }

// ticketsPerName is the distance between the tickets of two names, which leaves room for those of their deals.
const ticketsPerName = 8

// anyTag is that of a name. Hashes would never collide, so these are made: those of one number have the same ticket.
func (h *history) anyTag(b *chain.Block) (tag chain.Tag) {
	number := b.Header.Height/3 + oneOf[uint64](h, "name", 1, 1, 2)
	binary.BigEndian.PutUint64(tag[:], number*ticketsPerName)
	tag[oneOf(h, "byte that differs", 15, 15, 15, 15, 0, 8)] = 0xf0
	return tag
}

// anyMemo is most often one of a few numbers of invoices, in some spelling. Other memos only resemble those.
func (h *history) anyMemo(b *chain.Block) []byte {
	number := b.Header.Height/3 + rapid.Uint64Range(0, 1).Draw(h.T, "invoice")
	if !h.rarely("odd memo", 4) {
		spelling := oneOf(h, "spelling", "az%d", "AZ%d", " a z\t%d\r\n", "00az%d", "0 0\u00a0Az\x00%d")
		return fmt.Appendf(nil, spelling, number)
	}

	pieces := []string{"", " ", "0", "\u00a0", "\xc2", "\xa0", "!", "@", "`", "[", "{", "\x7f", "É", "é", "az", strconv.FormatUint(number, 10)}
	var memo []byte
	for range rapid.IntRange(0, 4).Draw(h.T, "pieces") {
		memo = append(memo, oneOf(h, "piece", pieces...)...)
	}
	return memo
}

// somePayments is a transfer or a deal, and sometimes of a kind that makes no payments. It may lack funds, which is found
// only after its invoices are recorded.
func (h *history) somePayments(b *chain.Block, from chain.Address) chain.Tx {
	payee := func() chain.Address { return h.actors[oneOf(h, "payee", 2, 2, 2, 2, 3)].address() }
	amount := uint64(1)
	if h.rarely("too much", 12) {
		amount = chain.MaxSupply / 8
	}

	tx := chain.Tx{From: from, Memo: h.anyMemo(b)}
	tx.Kind = oneOf(h, "kind", chain.TxDeal, chain.TxTransfer, chain.TxDeal, chain.TxStake, chain.TxTransfer, chain.TxDeal)
	if tx.Kind != chain.TxDeal {
		tx.To, tx.Amount = oneOf(h, "to", payee(), payee(), from), amount
		return tx
	}

	parts := make([]chain.Part, rapid.IntRange(1, 4).Draw(h.T, "parts"))
	for i := range parts {
		parts[i] = chain.Part{From: h.anyPayer().address(), To: payee(), Amount: amount}
		if h.rarely("asset", 6) {
			parts[i].Asset = h.anyAsset()
		}
		if !h.rarely("the memo of the deal", 4) {
			parts[i].Memo = h.anyMemo(b)
		}
	}
	tx.Payload = chain.DealPayload(parts)
	return tx
}

func (h *history) someAgain(tx *chain.Tx) (again []byte) {
	if rapid.Bool().Draw(h.T, "pays again") {
		for i := range tx.Payments() {
			if rapid.Bool().Draw(h.T, "listed") {
				again = append(again, byte(i))
			}
		}
	}
	return again
}

func (h *history) anyCancellation(from chain.Address) chain.Tx {
	if rapid.Bool().Draw(h.T, "by an adjust") {
		return chain.Tx{Kind: chain.TxAdjust, From: from, To: h.anybody("validator").address(), Payload: chain.TargetPayload(chain.MaxSupply)}
	}
	return chain.Tx{Kind: chain.TxTransfer, From: from, To: from, Amount: 1}
}

// spoil changes one thing on which the form of a name depends. Most results are malformed.
func (h *history) spoil(tx *chain.Tx, n chain.Name) {
	own := n.Tag.Ticket()
	anyTicket := func() uint64 {
		return oneOf(h, "ticket", own, 0, own+1, chain.FirstTicket-1, chain.LastTicket+1, chain.FirstTicket, chain.LastTicket)
	}
	payments := byte(len(tx.Payments()))

	switch oneOf(h, "what", "again", "also", "deals", "content", "nonce", "effect", "bytes", "reference", "tag", "expiry") {
	case "again":
		n.Again = oneOf(h, "again", []byte{payments}, []byte{0, 0}, []byte{1, 0}, []byte{0}, []byte{0, 255})
	case "also":
		n.Also = anyTicket()
	case "deals":
		n.Deals = rapid.Uint64Range(0, 2).Draw(h.T, "deals")
	case "content":
		n.Content = oneOf(h, "content", chain.Tag{}, chain.Tag{1})
	case "nonce":
		tx.Nonce = max(anyTicket(), 1)
	case "reference":
		n.Reference = chain.Tag{1}
	case "tag":
		n.Tag, tx.Nonce = chain.Tag{}, oneOf(h, "nonce", tx.Nonce, chain.FirstTicket)
	case "effect":
		h.spoilEffect(tx)
	case "expiry":
		if tx.Kind == chain.TxTransfer { // the other kinds must expire, with or without a name
			tx.ValidUntil = 0
		}
	case "bytes":
		tx.Name = h.spoiltBytes(tx.Name)
		return
	}
	tx.Name = n.Encode()
}

// spoilEffect lets a cancellation move something.
func (h *history) spoilEffect(tx *chain.Tx) {
	switch {
	case tx.Kind == chain.TxTransfer:
		tx.To = h.actors[2].address()
	case tx.Kind != chain.TxAdjust:
	case rapid.Bool().Draw(h.T, "with an amount"):
		tx.Amount = 1
	default:
		tx.Payload = chain.TargetPayload(chain.MaxSupply - 1)
	}
}

func (h *history) spoiltBytes(name []byte) []byte {
	const afterTag = 18 // the heads of the array and of the tag, and its 16 bytes
	changed := slices.Clone(name)
	changed[rapid.IntRange(0, len(name)-1).Draw(h.T, "at")] = oneOf[byte](h, "byte", 0, 0x18, 0x40, 0x4f, 0x80, 0xf6)

	return oneOf(h, "bytes",
		changed, name[:len(name)-1], slices.Concat(name, []byte{0}),
		slices.Concat(name[:len(name)-1], []byte{0xf6}),                // null, if again is empty
		slices.Concat(name[:2], make([]byte, 16), name[afterTag:]),     // a tag of zeros
		slices.Concat([]byte{0x86, 0x4f}, name[3:]),                    // a short tag
		slices.Concat([]byte{0x86, 0x58, 0x10}, name[2:]),              // a length that is not in its shortest form
		slices.Concat([]byte{0x87}, name[1:], []byte{0}), []byte{0x80}, // other numbers of fields
	)
}
