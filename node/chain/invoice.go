package chain

// Reference is the tag of the invoice's number in a memo, or zero if the memo is blank. It ignores what spreadsheets and clerks
// change: spaces, the case of ASCII letters, and leading zeros.
//
// It must not use package unicode or strings. Their tables change with the version of Go, which would fork the chain.
func Reference(memo []byte) Tag {
	var room [MaxMemoBytes]byte
	plain := room[:0]
	for i := 0; i < len(memo); i++ {
		switch c := memo[i]; {
		case c <= ' ':
		case c == 0xc2 && i+1 < len(memo) && memo[i+1] == 0xa0: // a no-break space
			i++
		case 'A' <= c && c <= 'Z':
			plain = append(plain, c+'a'-'A')
		default:
			plain = append(plain, c)
		}
	}

	for len(plain) > 1 && plain[0] == '0' {
		plain = plain[1:]
	}
	if len(plain) == 0 {
		return Tag{}
	}
	return TagOf([]byte("posnet/invoice/v1"), plain)
}

// InvoiceOf identifies the invoice with a reference. The amount is no part of it, so a corrected figure does not pay it again.
func InvoiceOf(payer, payee Address, asset AssetID, reference Tag) Hash {
	return Sum(payer[:], payee[:], Uint64(uint64(asset)), reference[:])
}

// Invoice identifies what a payment of [Tx.Payments] settles, given the name of its transaction. ok is false if it names no
// invoice.
func (p *Part) Invoice(name *Name) (invoice Hash, ok bool) {
	reference := Reference(p.Memo)
	if reference.IsZero() {
		reference = name.Reference
	}
	if reference.IsZero() || p.From == p.To {
		return Hash{}, false
	}
	return InvoiceOf(p.From, p.To, p.Asset, reference), true
}

// InvoiceOwner is what the record of an invoice has if a sender's name has paid it. Another sender may have the same name.
func InvoiceOwner(sender Address, name Tag) Tag { return TagOf(sender[:], name[:]) }
