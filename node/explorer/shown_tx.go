package explorer

import (
	"context"
	"strconv"

	"github.com/posnet/posnet/node/assets"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/settlement"
)

// shownTx is a transaction and where it is.
type shownTx struct {
	chain.Tx
	ID     chain.Hash
	Final  bool
	Height uint64
	Index  int
	Size   int

	Signers []chain.Signer // nil without approvals

	// What the kinds of version 3 have in their payloads.
	PartCount int
	Deal      []shownPart   // nil if there are more assets than were asked for
	Totals    assets.Totals // of Deal
	Terms     *terms        // of an issue; its asset has only a short name until it is final
	NewKeys   *api.Keys
	Unit      assets.Unit // of a freeze or a take
	Freezes   bool
	Taken     uint64
}

// shownPart is a part of a deal, with the transaction's memo if it has none.
type shownPart struct {
	chain.Part
	Number int // from 1
	Unit   assets.Unit
}

// shownTxOf reads a transaction. It looks up the assets of a deal only if that has at most mostAssets.
func shownTxOf(ctx context.Context, catalog *assets.Catalog, tx *httpapi.Tx, mostAssets int) (*shownTx, error) {
	signed, err := chain.DecodeTx(tx.Raw)
	if err != nil {
		return nil, err
	}
	t := &shownTx{Tx: signed.Tx, ID: signed.Tx.ID(), Final: tx.Final, Height: tx.Height, Index: tx.Index, Size: len(tx.Raw)}
	if len(signed.Approvals) > 0 {
		t.Signers = signed.Signers()
	}

	switch t.Kind {
	case chain.TxDeal:
		err = t.readDeal(ctx, catalog, mostAssets)
	case chain.TxIssue:
		err = t.readIssue()
	case chain.TxKeys:
		err = t.readKeys()
	case chain.TxFreeze:
		err = t.readFreeze(ctx, catalog)
	case chain.TxTake:
		err = t.readTake(ctx, catalog)
	default: // templates read the other payloads themselves
	}
	return t, err
}

func (t *shownTx) readDeal(ctx context.Context, catalog *assets.Catalog, mostAssets int) error {
	parts := t.Payments()
	t.PartCount = len(parts)
	moved := map[chain.AssetID]bool{}
	for _, part := range parts {
		moved[part.Asset] = true
	}
	if len(moved) > mostAssets {
		return nil
	}

	for i, part := range parts {
		unit, err := unitOf(ctx, catalog, part.Asset)
		if err != nil {
			return err
		}
		t.Deal = append(t.Deal, shownPart{Part: part, Number: i + 1, Unit: unit})
		t.Totals.Add(unit, part.Amount)
	}
	return nil
}

func (t *shownTx) readIssue() error {
	issue, err := t.Issue()
	if err != nil {
		return err
	}

	unit := assets.Unit{Asset: issue.Name, Decimals: int(issue.Decimals)}
	if t.Final {
		unit.Asset = chain.AssetName{Name: issue.Name, ID: chain.AssetAt(t.Height, t.Index)}.String()
	}
	t.Terms = &terms{Unit: unit, Limit: issue.Limit, Control: issue.Control.String()}
	return nil
}

func (t *shownTx) readKeys() error {
	change, err := t.KeysChange()
	if err != nil {
		return err
	}
	t.NewKeys = api.KeysOf(change.Keys, change.Serial)
	return nil
}

func (t *shownTx) readFreeze(ctx context.Context, catalog *assets.Catalog) error {
	freeze, err := t.Freeze()
	if err != nil {
		return err
	}
	t.Freezes = freeze.Frozen
	t.Unit, err = unitOf(ctx, catalog, freeze.Asset)
	return err
}

func (t *shownTx) readTake(ctx context.Context, catalog *assets.Catalog) error {
	take, err := t.Take()
	if err != nil {
		return err
	}
	t.Taken = take.Amount
	t.Unit, err = unitOf(ctx, catalog, take.Asset)
	return err
}

func unitOf(ctx context.Context, catalog *assets.Catalog, asset chain.AssetID) (assets.Unit, error) {
	if asset == chain.POS {
		return assets.POS(), nil
	}
	return catalog.Unit(ctx, strconv.FormatUint(uint64(asset), 10))
}

// OwnPayment returns the part of a deal in which only the sender pays, once, or nil. It is shown like a transfer.
func (t shownTx) OwnPayment() *shownPart {
	if len(t.Deal) != 1 || t.Deal[0].From != t.From {
		return nil
	}
	return &t.Deal[0]
}

// IsCancellation reports whether the transaction only uses up its nonce or ticket.
func (t shownTx) IsCancellation() bool { return settlement.CountsAsCancellation(&t.Tx) }

// HasTicket reports whether the nonce is a ticket.
func (t shownTx) HasTicket() bool { return chain.IsTicket(t.Nonce) }
