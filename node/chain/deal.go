package chain

import "fmt"

const (
	// MaxParts caps the parts of a deal.
	MaxParts = 100
	// MaxPartMemoBytes caps the memo of a part.
	MaxPartMemoBytes = 40
)

// Part is one payment of a deal.
type Part struct {
	_      struct{} `cbor:",toarray"`
	From   Address
	To     Address
	Asset  AssetID
	Amount uint64 // in the asset's base units
	Memo   []byte // empty: the part has the transaction's memo
}

// DealPayload is the payload of a deal. It does not validate the parts: see [Tx.Check].
func DealPayload(parts []Part) []byte {
	const usualPartBytes = 96

	b := AppendArray(make([]byte, 0, 2+len(parts)*usualPartBytes), uint64(len(parts)))
	for i := range parts {
		p := &parts[i]
		b = AppendArray(b, 5)
		b = AppendBytes(b, p.From[:])
		b = AppendBytes(b, p.To[:])
		b = AppendUint(b, uint64(p.Asset))
		b = AppendUint(b, p.Amount)
		b = AppendBytes(b, p.Memo)
	}
	return b
}

// Parts reads and checks the payload of a deal, with one allocation: the memos are slices of t.Payload.
func (t *Tx) Parts() ([]Part, error) { return t.readParts(nil) }

// checkDeal is Parts without its allocation.
func (t *Tx) checkDeal() error {
	if n, _, _ := CutArray(t.Payload); n > 1 {
		return t.checkLargeDeal()
	}
	var room [1]Part
	_, err := t.readParts(room[:0])
	return err
}

// checkLargeDeal is apart because its room would grow the stack of every goroutine that checks a single payment.
//
//go:noinline
func (t *Tx) checkLargeDeal() error {
	var room [MaxParts]Part
	_, err := t.readParts(room[:0])
	return err
}

// readParts reads the parts into room, if that is large enough.
func (t *Tx) readParts(room []Part) ([]Part, error) {
	n, rest, err := CutArray(t.Payload)
	if err != nil {
		return nil, t.badPayload(err)
	}
	if n == 0 || n > MaxParts {
		return nil, fmt.Errorf("a deal has 1 to %d parts, this one has %d", MaxParts, n)
	}
	if uint64(cap(room)) < n {
		room = make([]Part, n)
	}

	parts := room[:n]
	r := fields{rest: rest}
	for i := range parts {
		p := &parts[i]
		r.array(5)
		r.fixed(p.From[:])
		r.fixed(p.To[:])
		p.Asset = AssetID(r.uint())
		p.Amount = r.uint()
		p.Memo = r.bytes()
		if r.failed {
			return nil, t.badPayload(fmt.Errorf("%w: part %d", ErrEncoding, i+1))
		}
	}
	if len(r.rest) != 0 {
		return nil, t.badPayload(fmt.Errorf("%w: %d bytes behind its end", ErrEncoding, len(r.rest)))
	}

	if err := checkParts(parts); err != nil {
		return nil, err
	}
	return parts, nil
}

// Check refuses a part that is invalid in any deal. Whether its addresses are usable keys is for package keys to say.
func (p *Part) Check() error {
	switch {
	case p.From.IsZero():
		return fmt.Errorf("from is missing")
	case p.To.IsZero():
		return fmt.Errorf("to is missing")
	case p.From == p.To:
		return fmt.Errorf("from and to are the same account")
	case p.Amount == 0:
		return fmt.Errorf("amount is 0: it must be at least one base unit")
	case p.Amount > MaxSupply:
		return fmt.Errorf("amount is above the largest supply, %d", MaxSupply)
	case len(p.Memo) > MaxPartMemoBytes:
		return fmt.Errorf("memo has %d bytes, at most %d are allowed", len(p.Memo), MaxPartMemoBytes)
	}
	return nil
}

// checkParts refuses the first part that is invalid, or with which an account gives more than MaxSupply of one asset.
func checkParts(parts []Part) error {
	var all uint64 // of all accounts and assets, up to MaxSupply + 1; below that, no single sum needs a look
	for i := range parts {
		if err := parts[i].Check(); err != nil {
			return Refuse(RefusedMalformed, "%v", err).InPart(i)
		}

		all = min(all+parts[i].Amount, MaxSupply+1)
		if all > MaxSupply && givenWithLast(parts[:i+1]) > MaxSupply {
			const tooMuch = "%s gives more than the largest supply, %d, of one asset"
			return Refuse(RefusedMalformed, tooMuch, parts[i].From, MaxSupply).InPart(i)
		}
	}
	return nil
}

// givenWithLast sums the parts with the giver and the asset of the last. It cannot overflow if the earlier parts have passed checkParts.
func givenWithLast(parts []Part) uint64 {
	last := &parts[len(parts)-1]

	var sum uint64
	for i := range parts {
		if parts[i].Asset == last.Asset && parts[i].From == last.From {
			sum += parts[i].Amount
		}
	}
	return sum
}
