package request

import (
	"errors"
	"fmt"
	"slices"
	"unicode/utf8"

	"github.com/posnet/posnet/internal/pay/review"
	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// check applies rule 1.
func (r *Request) check() error {
	switch {
	case len(r.files) == 0 || len(r.files) > MaxFiles:
		return fmt.Errorf("a request has 1 to %d transactions", MaxFiles)
	case len(r.name) > approval.MaxNameBytes || !utf8.ValidString(r.name):
		return fmt.Errorf("the name of a request is UTF-8 text of at most %d bytes", approval.MaxNameBytes)
	case r.name == "" && len(r.files) > 1:
		return errors.New("a request with several transactions needs a name")
	}

	for i := range r.files {
		if err := r.checkFile(i); err != nil {
			return fmt.Errorf("transaction %d %w", i+1, err)
		}
	}
	return r.checkSums()
}

// checkFile returns an error that continues the words "transaction N".
func (r *Request) checkFile(i int) error {
	file, name := r.files[i], r.nameOfFile(i)
	switch {
	case file.Genesis != r.Genesis():
		return errors.New("is for another chain than the first")
	case file.Tx.From != r.Sender():
		return errors.New("has another sender than the first")
	case name != "" && !settlement.IsTicketOf(file.Genesis, name, file.Tx.Nonce):
		return fmt.Errorf("does not belong to the name %q", name)
	case len(r.files) == 1:
		return nil
	case r.IsCancellation() && !review.IsCancellation(&file.Tx):
		return errors.New("is not a cancellation, unlike the first")
	case !r.IsCancellation() && !onlySenderPays(&file.Tx):
		return errors.New("is not a payment by the sender alone, so it must be approved by itself")
	}
	return nil
}

// nameOfFile is the name whose ticket a file must have.
func (r *Request) nameOfFile(i int) string {
	isAlone := len(r.files) == 1 && settlement.IsTicketOf(r.Genesis(), r.name, r.files[0].Tx.Nonce)
	if r.name == "" || isAlone {
		return r.name
	}
	return settlement.DealName(r.name, i)
}

// onlySenderPays reports whether a transaction does nothing but pay other accounts from that of its sender.
func onlySenderPays(tx *chain.Tx) bool {
	parts := tx.Payments()
	othersPay := slices.ContainsFunc(parts, func(p chain.Part) bool { return p.From != tx.From })
	return len(parts) > 0 && !othersPay && !settlement.CancelsTicket(tx)
}

// checkSums refuses a request whose totals would overflow, and so be shown as small.
func (r *Request) checkSums() error {
	var fees uint64
	sums := map[holding]uint64{}
	for _, file := range r.files {
		fees += file.Tx.Fee
		if fees < file.Tx.Fee {
			return errors.New("the sum of the fees has more than 64 bits")
		}
		for _, part := range file.Tx.Payments() {
			from := holding{part.From, part.Asset}
			sums[from] += part.Amount
			if sums[from] < part.Amount {
				return errors.New("the sum of the payments in an asset has more than 64 bits")
			}
		}
	}
	return nil
}

// holding is what one account has of one asset.
type holding struct {
	account chain.Address
	asset   chain.AssetID
}
