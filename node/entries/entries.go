package entries

import (
	"cmp"
	"encoding/hex"
	"errors"
	"fmt"
	"slices"
	"strconv"
	"unicode/utf8"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/ledger"
)

// ErrMismatch means that payouts or a position do not belong to a block.
var ErrMismatch = errors.New("it does not fit the block")

// Of returns all entries of a block.
func Of(b *chain.Block, paid *ledger.Payouts) (all []api.Entry, err error) {
	for index := range len(b.Txs) + 1 {
		all, err = Append(all, b, paid, index)
		if err != nil {
			return nil, err
		}
	}
	return all, nil
}

// Append appends the entries of one position in a block: those of the transaction with an index, or with the index
// len(b.Txs) those of the block's own payouts. The entries do not keep the block in memory.
func Append(dst []api.Entry, b *chain.Block, paid *ledger.Payouts, index int) ([]api.Entry, error) {
	at := newPosition(dst, &b.Header, index)

	var err error
	switch {
	case index < len(b.Txs):
		err = at.addTransaction(b.Txs[index], payoutsOf(paid, index))
	case index == len(b.Txs):
		err = at.addBlock(b, paid)
	default:
		err = ErrMismatch
	}
	if err != nil {
		return nil, fmt.Errorf("entries of block %d, position %d: %w", b.Header.Height, index, err)
	}
	return at.entries, nil
}

// payoutsOf returns the payouts that a transaction has caused. Those of a block are stored in the order of execution:
// the stake that came back, and then by transaction.
func payoutsOf(paid *ledger.Payouts, index int) []ledger.Payout {
	compare := func(p ledger.Payout, tx uint64) int {
		if p.Kind == ledger.PayoutReturned {
			return -1
		}
		return cmp.Compare(p.Tx, tx)
	}
	first, _ := slices.BinarySearchFunc(paid.Stake, uint64(index), compare)
	end, _ := slices.BinarySearchFunc(paid.Stake, uint64(index)+1, compare)
	return paid.Stake[first:end]
}

// position collects the lines of one position.
type position struct {
	entries []api.Entry
	lines   int       // how many of the entries are of this position
	shared  api.Entry // the fields that all lines have in common
	signer  []chain.Address

	idPrefix, idSuffix string // around the number of the line
}

func newPosition(dst []api.Entry, h *chain.Header, index int) position {
	height := strconv.FormatUint(h.Height, 10)
	place := strconv.Itoa(index)
	genesis := hex.EncodeToString(h.Genesis[:4])
	return position{
		entries: dst,
		shared: api.Entry{
			Position: height + "." + place + "." + genesis,
			Height:   h.Height,
			Time:     api.TimeOfMillis(h.Time),
			Asset:    api.AssetPOS,
		},
		idPrefix: height + "-" + place + "-",
		idSuffix: "-" + genesis,
	}
}

// add adds a line, unless its amount is 0.
func (p *position) add(kind string, account chain.Address, counterparty *chain.Address, amount int64) {
	if amount == 0 {
		return
	}

	entry := p.shared
	entry.ID = p.idPrefix + strconv.Itoa(p.lines) + p.idSuffix
	entry.Kind = kind
	entry.Account = account
	entry.Counterparty = counterparty
	entry.Amount = api.SignedUnits(amount)
	if slices.Contains(p.signer, account) {
		entry.ApprovedBy = p.signer
	}

	p.entries = append(p.entries, entry)
	p.lines++
}

func (p *position) addTransaction(raw []byte, paid []ledger.Payout) error {
	signed, err := chain.DecodeTx(raw)
	if err != nil {
		return err
	}
	tx := &signed.Tx
	from, to := tx.From, tx.To
	amount := int64(tx.Amount) // amounts are below the largest supply, 2^60

	p.shared.Transaction = new(tx.ID())
	p.signer = []chain.Address{from}
	if utf8.Valid(tx.Memo) {
		p.shared.Memo = string(tx.Memo)
	} else {
		p.shared.MemoHex = slices.Clone(tx.Memo)
	}

	var refunded, earned int64
	for _, payout := range paid {
		isOwnStake := payout.To == from && payout.Validator == to
		switch {
		case isOwnStake && payout.Kind == ledger.PayoutRefunded:
			refunded += int64(payout.Amount)
		case isOwnStake && payout.Kind == ledger.PayoutEarned:
			earned += int64(payout.Amount)
		default:
			return fmt.Errorf("payout of kind %s to %s: %w", payout.Kind, payout.To, ErrMismatch)
		}
	}

	switch tx.Kind {
	case chain.TxTransfer:
		if from != to {
			p.add(api.EntrySent, from, &to, -amount)
			p.add(api.EntryReceived, to, &from, amount)
		}
	case chain.TxStake, chain.TxAdjust:
		p.add(api.EntryStaked, from, &to, refunded-amount)
	case chain.TxRegister, chain.TxEnter, chain.TxDecide: // they move no amount
	default:
		return fmt.Errorf("no entries are defined for a transaction of kind %s", tx.Kind)
	}
	p.add(api.EntryFee, from, nil, -int64(tx.Fee))
	p.add(api.EntryEarned, from, &to, earned)
	return nil
}

func (p *position) addBlock(b *chain.Block, paid *ledger.Payouts) error {
	for _, payout := range paid.Stake {
		switch {
		case payout.Kind == ledger.PayoutReturned:
			p.add(api.EntryReturned, payout.To, new(payout.Validator), int64(payout.Amount))
		case payout.Tx >= uint64(len(b.Txs)):
			return fmt.Errorf("payout of transaction %d: %w", payout.Tx, ErrMismatch)
		}
	}
	p.add(api.EntryForged, b.Header.Forger, nil, int64(paid.Forged))
	return nil
}
