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

// Append appends the entries of one position in a block: those of the transaction with an index, or with the index
// len(b.Txs) those of the block's own payouts. The entries do not keep the block in memory. names may be nil if the
// block has no asset but POS.
func Append(dst []api.Entry, b *chain.Block, paid *ledger.Payouts, index int, names Names) ([]api.Entry, error) {
	at := newPosition(dst, &b.Header, index)
	at.names = names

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
	names   Names

	signer    []chain.Address                   // the sender, if the transaction has no approvals
	approvers map[chain.Address][]chain.Address // else the keys that signed, by account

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
	if amount != 0 {
		p.addLine(kind, account, counterparty, amount)
	}
}

func (p *position) addLine(kind string, account chain.Address, counterparty *chain.Address, amount int64) {
	entry := p.shared
	entry.ID = p.idPrefix + strconv.Itoa(p.lines) + p.idSuffix
	entry.Kind = kind
	entry.Account = account
	entry.Counterparty = counterparty
	entry.Amount = api.SignedUnits(amount)
	entry.ApprovedBy = p.approvers[account]
	if slices.Contains(p.signer, account) {
		entry.ApprovedBy = p.signer
	}

	p.entries = append(p.entries, entry)
	p.lines++
}

// setMemo sets the memo of the lines that follow.
func (p *position) setMemo(memo []byte) {
	p.shared.Memo = ""
	p.shared.MemoHex = nil
	if utf8.Valid(memo) {
		p.shared.Memo = string(memo)
	} else {
		p.shared.MemoHex = slices.Clone(memo)
	}
}

func (p *position) addTransaction(raw []byte, paid []ledger.Payout) error {
	signed, err := chain.DecodeTx(raw)
	if err != nil {
		return err
	}
	tx := &signed.Tx
	from, to := tx.From, tx.To

	p.shared.Transaction = new(tx.ID())
	p.setMemo(tx.Memo)
	if len(signed.Approvals) == 0 {
		p.signer = []chain.Address{from}
	} else {
		p.approvers = approvers(signed)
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

	if err := p.addEffect(tx, refunded); err != nil {
		return err
	}
	p.shared.Asset = api.AssetPOS
	p.add(api.EntryFee, from, nil, -int64(tx.Fee))
	p.add(api.EntryEarned, from, &to, earned)
	return nil
}

// addEffect adds the lines that come before the fee.
func (p *position) addEffect(tx *chain.Tx, refunded int64) error {
	amount := int64(tx.Amount) // amounts are at most the largest supply, 2^60

	switch tx.Kind {
	case chain.TxTransfer:
		if tx.From != tx.To {
			p.add(api.EntrySent, tx.From, new(tx.To), -amount)
			p.add(api.EntryReceived, tx.To, new(tx.From), amount)
		}
	case chain.TxStake, chain.TxAdjust:
		p.add(api.EntryStaked, tx.From, new(tx.To), refunded-amount)
	case chain.TxDeal:
		return p.addDeal(tx)
	case chain.TxTake:
		return p.addTake(tx)
	case chain.TxFreeze:
		return p.addFreeze(tx)
	case chain.TxKeys:
		p.addKeys(tx)
	case chain.TxRegister, chain.TxEnter, chain.TxDecide, chain.TxIssue: // they move no amount
	default:
		return fmt.Errorf("no entries are defined for a transaction of kind %s", tx.Kind)
	}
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
