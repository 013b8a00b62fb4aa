package explorer

import (
	"context"
	"errors"
	"slices"
	"time"

	"github.com/posnet/posnet/node/assets"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

const (
	// homePayments is how many payments the first page lists.
	homePayments = 12
	// paymentPages is how many pages of entries one search for payments reads.
	paymentPages = 4
)

// payment is a transfer, or a part of a deal. It has no memo: anyone can write one, and every visitor sees the first page.
type payment struct {
	ID          string // of its entry
	Transaction chain.Hash
	Time        time.Time
	From, To    chain.Address
	Amount      api.SignedUnits
	Unit        assets.Unit
}

// HasAssets reports whether a payment on the page is of another asset than POS.
func (p *homePage) HasAssets() bool {
	return slices.ContainsFunc(p.Payments, func(paid payment) bool { return !paid.Unit.IsPOS() })
}

// latestPayments remembers the newest payments, so that the empty blocks after them are read only once. The lock of
// [homeCache] guards it.
type latestPayments struct {
	found  []payment // newest first
	height uint64    // the newest block that has been searched
	time   time.Time // of that block
	older  string    // the cursor at which the search for older payments continues; "": there are none
}

// isComplete reports whether the list changes only with a new block.
func (p *latestPayments) isComplete() bool { return len(p.found) == homePayments || p.older == "" }

// update adds the payments of new blocks. If they are too few, it searches some more of the older blocks.
func (p *latestPayments) update(ctx context.Context, ch httpapi.Chain, s *api.Status) error {
	if s.Height > p.height {
		q := api.EntryQuery{Cursor: api.CursorAt(s.GenesisHash, s.Height+1), Since: p.time}
		newer, rest, err := findPayments(ctx, ch, q, p.height)
		if err != nil {
			return err
		}

		if rest == "" {
			p.keep(append(newer, p.found...))
		} else { // unread blocks lie between the new payments and the known ones
			p.keep(newer)
			p.older = rest
		}
		p.height = s.Height
		p.time = s.BlockTime.Time
	}
	if p.isComplete() {
		return nil
	}

	older, rest, err := findPayments(ctx, ch, api.EntryQuery{Cursor: p.older}, 0)
	if err != nil {
		return err
	}
	p.keep(append(p.found, older...))
	p.older = rest
	return nil
}

func (p *latestPayments) keep(payments []payment) { p.found, _ = upTo(homePayments, payments) }

// findPayments reads backwards from a cursor to the block above a height. If it stops earlier, because it has enough
// payments or has read enough, rest is the cursor to continue at.
func findPayments(
	ctx context.Context, ch httpapi.Chain, q api.EntryQuery, above uint64,
) (found []payment, rest string, err error) {
	q.Descending = true
	q.Assets = []string{api.AllAssets}
	catalog := assets.NewCatalog(ch)

	for range paymentPages {
		page, err := ch.Entries(ctx, q)
		if errors.Is(err, httpapi.ErrPruned) {
			return found, "", nil
		}
		if err != nil {
			return nil, "", err
		}

		for i := range page.Entries {
			entry := &page.Entries[i]
			if entry.Height <= above {
				return found, "", nil
			}
			if entry.Kind != api.EntryReceived || entry.Transaction == nil || entry.Counterparty == nil {
				continue
			}

			unit, err := catalog.Unit(ctx, entry.Asset)
			if err != nil {
				return nil, "", err
			}
			found = append(found, paymentOf(entry, unit))
		}
		if !page.More {
			return found, "", nil
		}

		q = q.After(page)
		if len(found) >= homePayments {
			break
		}
	}
	return found, q.Cursor, nil
}

func paymentOf(received *api.Entry, unit assets.Unit) payment {
	return payment{
		ID:          received.ID,
		Transaction: *received.Transaction,
		Time:        received.Time.Time,
		From:        *received.Counterparty,
		To:          received.Account,
		Amount:      received.Amount,
		Unit:        unit,
	}
}
