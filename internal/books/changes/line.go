package changes

import (
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// Line is one change of the balance, in base units.
type Line struct {
	Time    time.Time
	Height  uint64
	Kind    string // of a transaction or of a payout
	Blocks  int    // how many consecutive forged blocks of one day the line stands for
	Tx      *chain.Hash
	With    chain.Address   // the counterparty: the sender, the recipient or the validator
	Change  api.SignedUnits // with the fee
	Fee     api.SignedUnits
	Balance api.SignedUnits // afterwards
	Memo    string
}

// lines are the changes that a step made to the balance of an account, newest first.
func (s *step) lines(account chain.Address) []Line {
	var all []Line
	var ofTransaction []api.Entry
	for _, entry := range s.entries {
		isPayout := entry.Transaction == nil || entry.Kind == api.EntryEarned
		if isPayout {
			all = append(all, s.payoutLine(&entry, account))
		} else {
			ofTransaction = append(ofTransaction, entry)
		}
	}

	var line Line
	switch {
	case s.tx != nil && s.tx.Tx.Kind.Version() < chain.Version3:
		line = transactionLine(s.tx, account)
	case len(ofTransaction) == 0: // nothing, or only other assets than POS
		return all
	case s.tx != nil && s.tx.Tx.Kind != chain.TxDeal:
		line = transactionLine(s.tx, account)
	default:
		line = s.dealLine(ofTransaction)
	}

	for _, entry := range ofTransaction {
		line.Change += entry.Amount
		if entry.Kind == api.EntryFee {
			line.Fee -= entry.Amount
		}
	}
	return append(all, line)
}

func (s *step) payoutLine(entry *api.Entry, account chain.Address) Line {
	line := Line{
		Time: entry.Time.Time, Height: s.height, Kind: entry.Kind, Tx: entry.Transaction, With: account, Change: entry.Amount,
	}
	if entry.Counterparty != nil {
		line.With = *entry.Counterparty
	}
	if entry.Kind == api.EntryForged {
		line.Blocks = 1
	}
	return line
}

// transactionLine returns a line without amounts.
func transactionLine(final *api.HistoryTx, account chain.Address) Line {
	t := &final.Tx
	line := Line{Time: final.Time.Time, Height: final.Height, Kind: t.Kind.String(), Tx: &t.Id, With: t.To, Memo: t.Memo}
	if t.From != account {
		line.With = t.From
	}
	return line
}

// dealLine returns a line without amounts. It has the first counterparty and the first memo of the entries.
func (s *step) dealLine(entries []api.Entry) Line {
	line := Line{Time: entries[0].Time.Time, Height: s.height, Kind: chain.TxDeal.String(), Tx: entries[0].Transaction}
	for _, entry := range entries {
		if line.With.IsZero() && entry.Counterparty != nil {
			line.With = *entry.Counterparty
		}
		if line.Memo == "" {
			line.Memo = entry.Memo
		}
	}
	return line
}
