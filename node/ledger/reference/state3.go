package reference

import (
	"encoding/binary"

	"github.com/posnet/posnet/node/chain"
)

// valueV3 is [Ledger.Value] for the records that came with versions 3 and 4.
func (b *Ledger) valueV3(letter byte, about []byte) []byte {
	switch letter {
	case 'm':
		if k, ok := b.Keys[chain.Address(about)]; ok {
			return chain.Encode([]any{k.Pay, k.Admin, k.Keys})
		}
	case 'n':
		ticket := Ticket{Account: chain.Address(about[:32]), Nonce: binary.BigEndian.Uint64(about[32:])}
		copy(ticket.Tag[:], about[40:])
		if use, ok := b.Tickets[ticket]; ok {
			return use.encode()
		}
		if use, ok := b.Invoices[chain.Hash(about[:32])]; ok && ticket.Nonce == 0 {
			return chain.Encode([]any{use.Height, use.Owner.encode()})
		}
	case 'i':
		if a, ok := b.Assets[assetIn(about)]; ok {
			return chain.Encode([]any{a.Issuer, []byte(a.Name), a.Decimals, a.Limit.Uint64(), a.Control, []byte(a.About)})
		}
	case 'h':
		if h, ok := b.Holdings[Holder{chain.Address(about[:32]), assetIn(about[32:])}]; ok {
			return h.encode()
		}
	}
	return nil
}

func assetIn(key []byte) chain.AssetID { return chain.AssetID(binary.BigEndian.Uint64(key)) }

func (u TicketUse) encode() []byte {
	fields := []any{u.ID, u.Height}
	if u.Tag != none {
		fields = append(fields, u.Tag.encode(), u.Content.encode(), u.Unpaid)
	}
	return chain.Encode(fields)
}

func (h Holding) encode() []byte {
	frozen := uint64(0)
	if h.Frozen {
		frozen = 1
	}
	return chain.Encode([]any{h.Amount.Uint64(), frozen})
}

// keysV3 lists the keys of the records that came with versions 3 and 4.
func (b *Ledger) keysV3() []string {
	var keys []string
	for a := range b.Keys {
		keys = append(keys, "m"+string(a[:]))
	}
	for t := range b.Tickets {
		keys = append(keys, "n"+string(t.Account[:])+string(chain.Uint64(t.Nonce))+string(t.Tag.encode()))
	}
	for invoice := range b.Invoices {
		keys = append(keys, "n"+string(invoice[:])+string(chain.Uint64(0)))
	}
	for n := range b.Assets {
		keys = append(keys, "i"+string(chain.Uint64(uint64(n))))
	}
	for h := range b.Holdings {
		keys = append(keys, "h"+string(h.Account[:])+string(chain.Uint64(uint64(h.Asset))))
	}
	return keys
}
