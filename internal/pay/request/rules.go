package request

import (
	"cmp"
	"errors"
	"fmt"
	"slices"
	"unicode/utf8"

	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/internal/pay/review"
	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

func (r *Request) checkSize() error {
	most := MaxFiles
	if len(r.files) > 0 && r.IsCancellation() {
		most = maxCancellations
	}

	switch {
	case len(r.files) == 0 || len(r.files) > most:
		return fmt.Errorf("a request has 1 to %d transactions", most)
	case len(r.name) > approval.MaxNameBytes || !utf8.ValidString(r.name):
		return fmt.Errorf("the name of a request is UTF-8 text of at most %d bytes", approval.MaxNameBytes)
	case r.name == "" && len(r.files) > 1:
		return errors.New("a request with several transactions needs a name")
	}
	return nil
}

// nameFiles gives each file the name whose ticket it must have.
func (r *Request) nameFiles() {
	if r.name == "" || !r.IsCancellation() {
		for i, file := range r.files {
			file.Name = r.nameInRun(i)
		}
		return
	}

	implied := r.impliedNames()
	for _, file := range r.files {
		carried := file.Name
		if file.Name = implied[file.Tx.Nonce]; file.Name == "" {
			file.Name = r.name
			if r.isSpelling(carried) {
				file.Name = carried
			}
		}
	}
}

// nameInRun is the name of a file by rule 1.
func (r *Request) nameInRun(i int) string {
	isAlone := len(r.files) == 1 && settlement.IsTicketOf(r.Genesis(), r.name, r.files[0].Tx.Nonce)
	if r.name == "" || isAlone {
		return r.name
	}
	return settlement.DealName(r.name, i)
}

// impliedNames returns the names that follow from the request's, by their tickets.
func (r *Request) impliedNames() map[uint64]string {
	visible := settlement.VisibleName(r.name) // which releases up to 0.11.0 cancelled too
	names := []string{r.name, visible, settlement.DealName(visible, 0)}
	for i := range r.files {
		names = append(names, settlement.DealName(r.name, i))
	}

	byTicket := map[uint64]string{}
	for _, name := range names {
		if ticket, err := chain.TicketFor(r.Genesis(), name); err == nil {
			byTicket[ticket] = name
		}
	}
	return byTicket
}

// isSpelling reports whether a name is that of the request or of its first deal, apart from invisible characters.
func (r *Request) isSpelling(name string) bool {
	own := settlement.VisibleName(r.name)
	run, index, isDeal := settlement.PayrollOf(name)
	return settlement.VisibleName(name) == own || (isDeal && index == 0 && settlement.VisibleName(run) == own)
}

// check applies rules 1, 2 and 6.
func (r *Request) check() error {
	for i := range r.files {
		if err := r.checkFile(i); err != nil {
			return fmt.Errorf("transaction %d %w", i+1, err)
		}
	}
	return cmp.Or(r.checkRun(), r.checkSums())
}

// checkRun refuses a request whose files have the field, and are not exactly the deals of its run. Otherwise the content
// could cover deals that the approvers have not seen.
func (r *Request) checkRun() error {
	hasField := func(file *approval.File) bool { return len(file.Tx.Name) > 0 }
	if len(r.files) == 1 && r.files[0].Name == r.name || !slices.ContainsFunc(r.files, hasField) {
		return nil
	}

	txs := make([]*chain.Tx, len(r.files))
	for i, file := range r.files {
		txs[i] = &file.Tx
	}
	content := settlement.RunContent(txs)
	for i, tx := range txs {
		if field := settlement.FieldOf(tx); !settlement.IsDealOfRun(tx) || field.Content != content || field.Deals != uint64(len(txs)) {
			return fmt.Errorf("transaction %d is not a deal of a run that has exactly the payments of this request", i+1)
		}
	}
	return nil
}

// checkFile returns an error that continues the words "transaction N".
func (r *Request) checkFile(i int) error {
	file := r.files[i]
	hasSameTicket := func(other *approval.File) bool { return other.Tx.Nonce == file.Tx.Nonce }
	switch {
	case file.Genesis != r.Genesis():
		return errors.New("is for another chain than the first")
	case file.Tx.From != r.Sender():
		return errors.New("has another sender than the first")
	case file.Name != "" && !settlement.IsTicketOf(file.Genesis, file.Name, file.Tx.Nonce):
		return fmt.Errorf("does not belong to the name %q", file.Name)
	case file.CheckField() != nil:
		return fmt.Errorf("is damaged: %w", file.CheckField())
	case len(r.files) == 1:
		return nil
	case slices.ContainsFunc(r.files[:i], hasSameTicket):
		return errors.New("has the ticket of an earlier one")
	case r.IsCancellation() && !review.IsCancellation(&file.Tx):
		return errors.New("is not a cancellation, unlike the first")
	case !r.IsCancellation() && !payer.OnlySenderPays(&file.Tx):
		return errors.New("is not a payment by the sender alone, so it must be approved by itself")
	}
	return nil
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
