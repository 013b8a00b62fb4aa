package payment

import (
	"cmp"
	"context"
	"crypto/rand"
	"errors"
	"fmt"
	"os"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/outbox"
	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// checkOut refuses flags that contradict --out, and a file that exists.
func (s *txFlags) checkOut() error {
	if s.out == "" {
		return nil
	}
	if s.wait {
		return errors.New("--out sends nothing, so there is nothing to --wait for: 'posnet tx approve FILE --wait' sends the file")
	}
	if _, err := os.Lstat(s.out); err == nil {
		return certain(fmt.Errorf("%s exists and is never overwritten, as it may hold approvals: "+
			"continue with 'posnet tx approve', or choose another name with --out", s.out))
	}
	return nil
}

// writeRequest signs a request into the file of --out, and shows it. It sends nothing.
func (s *sender) writeRequest(ctx context.Context, r *request) error {
	t, err := s.ticketForFile(ctx, r.tx.From)
	if err != nil {
		return err
	}
	if err := s.prepare(ctx, r); err != nil {
		return s.ticketFailed(t, err)
	}

	isMadeBy := s.matcher(t, r)
	if used := t.onChain.UsedBy; used != nil {
		sent, err := s.reportUsed(t, used, isMadeBy)
		if err != nil {
			return s.show(sent, err)
		}
		s.warn("%s is final already, and needs no approval", t.label)
		return s.signIntoFile(ctx, t, sent.Tx, nil) // so that a script's next step finds its file
	}
	if earlier := cmp.Or(t.pending(), t.stored()); earlier != nil && !isMadeBy(&earlier.Tx) {
		return otherIsPending(t, &earlier.Tx)
	}

	tx, err := s.completeForFile(ctx, t, r)
	if err != nil {
		return s.ticketFailed(t, err)
	}
	s.warnOfFunds(ctx, r.signer, tx)
	return s.signIntoFile(ctx, t, tx, r.signer)
}

// ticketForFile is the ticket of --once. A change of keys needs no name: its serial lets it happen only once.
func (s *sender) ticketForFile(ctx context.Context, from chain.Address) (*ticket, error) {
	if s.once != "" {
		return s.readTicket(ctx, from, s.once)
	}
	nonce, err := chain.TicketFor(s.hash, rand.Text())
	if err != nil {
		return nil, err
	}
	return s.openTicket(ctx, outbox.Ticket{Account: from, From: from, Nonce: nonce}, s.out)
}

// completeForFile returns the transaction of a request, with time and a fee for all approvals.
func (s *sender) completeForFile(ctx context.Context, t *ticket, r *request) (*chain.Tx, error) {
	tx := r.tx
	tx.Nonce = t.Nonce
	weight, err := s.mostWeight(ctx, &tx)
	if err != nil {
		return nil, err
	}
	if tx.Fee, err = s.feeOf(t.payer, weight); err != nil {
		return nil, err
	}
	if least := client.Fee(t.payer, s.genesisFee) * weight; tx.Fee < least && tx.Kind != chain.TxEnter {
		s.warn("--fee is below the %s POS that all approvals can cost, and a file's fee cannot be raised", chain.FormatPOS(least))
	}

	tx.ValidUntil = fileExpiry(t.payer, &tx)
	if s.validUntil.given {
		if tx.ValidUntil, err = s.validUntil.limited(t.payer); err != nil {
			return nil, err
		}
	}

	kept, _ := s.unfinished() // they have ordinary nonces, and only inform checks
	return &tx, s.fillIn(ctx, t.payer, r, kept, &tx)
}

func fileExpiry(from *api.Account, tx *chain.Tx) uint64 {
	return client.Until(from, approval.Validity(tx))
}

// signIntoFile writes a new file with the approvals of a signer, which may be nil, and shows it.
func (s *sender) signIntoFile(ctx context.Context, t *ticket, tx *chain.Tx, by *signer) error {
	file, err := approval.New(s.hash, tx)
	if err != nil {
		return s.ticketFailed(t, err)
	}
	t.inFile = &file.Tx
	view, err := s.viewFile(ctx, t, file, s.out)
	if err != nil {
		return s.ticketFailed(t, err)
	}

	if by != nil {
		if err := s.signAsAuthor(ctx, view, by); err != nil {
			return s.ticketFailed(t, err)
		}
		if err := s.reserveNameOfKey(t, by); err != nil {
			return s.ticketFailed(t, err)
		}
		t.dropUnaccepted()
	}
	if err := s.storeTicket(t); err != nil {
		return s.ticketFailed(t, err)
	}
	if err := cli.WriteNew(s.out, file.Marshal(), 0o666); err != nil {
		return s.ticketFailed(t, fmt.Errorf("--out: %w", err))
	}

	view.update()
	return s.showFile(view, nil)
}

// signAsAuthor approves for the signer's account, and for the one that pays the fee if that lists the key too.
func (s *sender) signAsAuthor(ctx context.Context, view *fileView, by *signer) error {
	own := chain.Signer{Account: by.account, Key: by.address}
	payer := chain.Signer{Account: view.From, Key: by.address}
	if !view.agreement.Counts(own) && !view.agreement.Counts(payer) {
		return notAsked(view.agreement, own)
	}

	for _, as := range []chain.Signer{own, payer} {
		if !isNeeded(view.agreement, view.file, as) {
			continue
		}
		if err := s.addApproval(ctx, view.file, as.Account, by); err != nil {
			return err
		}
	}
	return nil
}

// warnOfFunds warns if the signer's account cannot give now what a file asks of it. Often --for was forgotten.
func (s *sender) warnOfFunds(ctx context.Context, by *signer, tx *chain.Tx) {
	for _, debit := range chain.Debits(tx.Payments()) {
		asset, err := s.assets.Numbered(ctx, debit.Asset)
		if err != nil || debit.Account != by.account || debit.Account == asset.Issuer {
			continue
		}

		query := api.BalanceQuery{Accounts: []chain.Address{debit.Account}, Assets: []string{asset.Name}}
		page, err := cli.TryingOnce(s.client).Balances(ctx, query)
		if err != nil || len(page.Balances) != 1 {
			continue // the chain checks it when the file is sent
		}
		if has := uint64(max(page.Balances[0].Amount, 0)); has < debit.Amount {
			s.warn("the account %s has only %s now, and is to give %s", debit.Account, asset.Format(has), asset.Format(debit.Amount))
		}
	}
}
