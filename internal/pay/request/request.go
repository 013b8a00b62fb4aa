package request

import (
	"bytes"
	"crypto/sha256"
	"errors"
	"slices"

	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/internal/pay/review"
	"github.com/posnet/posnet/node/approval"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// The limits of a request.
const (
	MaxFiles = 100
	MaxRows  = MaxFiles * chain.MaxParts
	MaxBytes = 4 << 20 // of its text

	// maxCancellations leaves room for the nameless cancellation of the longest run.
	maxCancellations = 2 * MaxFiles
)

// Request is approval files that are approved and sent together. It never changes, so goroutines may share it.
type Request struct {
	name  string
	files []*approval.File
	id    chain.Hash
	// ids and rows have the ID and the payments of each file, which a list would otherwise decode for each view.
	ids  []chain.Hash
	rows [][]chain.Part
	// version2 means that the request was not read from a single approval file, and is not written as one.
	version2 bool
}

// New returns the request of files that have valid signatures. Only a single file may lack the name.
func New(name string, files ...*approval.File) (*Request, error) {
	r := &Request{name: name, files: cloneFiles(files)}
	if err := r.checkSize(); err != nil {
		return nil, err
	}
	r.nameFiles()
	if err := r.check(); err != nil {
		return nil, err
	}

	ids := sha256.New()
	for _, file := range r.files {
		id := file.Tx.ID()
		ids.Write(id[:])
		r.ids, r.rows = append(r.ids, id), append(r.rows, rowsOf(&file.Tx))
	}
	r.id = chain.Hash(ids.Sum(nil))
	return r, nil
}

// clone returns a request whose files may be given other approvals.
func (r *Request) clone() *Request {
	c := *r
	c.files = cloneFiles(r.files)
	return &c
}

func cloneFiles(files []*approval.File) []*approval.File {
	clones := make([]*approval.File, len(files))
	for i, file := range files {
		c := *file
		c.Approvals = slices.Clone(file.Approvals)
		clones[i] = &c
	}
	return clones
}

// ID is the SHA-256 of the IDs of the transactions. Approvals do not change it.
func (r *Request) ID() chain.Hash { return r.id }

// Name is the name from which the tickets are derived, or "" if a single file has lost it.
func (r *Request) Name() string { return r.name }

// PaymentName is the name by which people know the request: see [payer.PaymentNameOf].
func (r *Request) PaymentName() string {
	if r.files[0].Name != r.name {
		return r.name
	}
	return payer.PaymentNameOf(r.files[0])
}

// hasField reports whether the request's transactions have the field name.
func (r *Request) hasField() bool { return len(r.files[0].Tx.Name) > 0 }

func (r *Request) field() chain.Name { return settlement.FieldOf(&r.files[0].Tx) }

// Files returns copies of the approval files, in the order in which they are sent.
func (r *Request) Files() []*approval.File { return cloneFiles(r.files) }

// Genesis is the genesis hash of the request's chain.
func (r *Request) Genesis() chain.Hash { return r.files[0].Genesis }

// Sender is the account that has the tickets, and pays the fees.
func (r *Request) Sender() chain.Address { return r.files[0].Tx.From }

// IsCancellation reports whether the request only uses up its tickets.
func (r *Request) IsCancellation() bool { return review.IsCancellation(&r.files[0].Tx) }

// LacksName reports whether the request is a payment whose file has lost its name.
func (r *Request) LacksName() bool { return r.files[0].LacksName() }

// Rows is the number of payments.
func (r *Request) Rows() (rows int) {
	for _, deal := range r.rows {
		rows += len(deal)
	}
	return rows
}

// Payments returns those of each file. The caller must not change them.
func (r *Request) Payments() [][]chain.Part { return r.rows }

func rowsOf(tx *chain.Tx) []chain.Part {
	if review.IsCancellation(tx) {
		return nil
	}
	return tx.Payments()
}

// ValidUntil is the latest expiry of the files. A time counts as later than a height.
func (r *Request) ValidUntil() (latest uint64) {
	for _, file := range r.files {
		latest = max(latest, file.Tx.ValidUntil)
	}
	return latest
}

// Messages returns what a key signs to approve the request for an account: one message for each file.
func (r *Request) Messages(account chain.Address) [][]byte {
	messages := make([][]byte, len(r.files))
	for i, file := range r.files {
		messages[i] = chain.ApprovalMessage(file.Genesis, account, file.Tx.ID())
	}
	return messages
}

// ErrOtherRequest means that two requests are not copies of one.
var ErrOtherRequest = errors.New("it holds another request")

// CheckCopy returns [ErrOtherRequest] unless two requests differ at most in their approvals.
func (r *Request) CheckCopy(other *Request) error {
	if other.id != r.id || other.Genesis() != r.Genesis() {
		return ErrOtherRequest
	}
	return nil
}

// SamePayments reports whether two requests do the same with the same tickets, whatever their fees and expiries. That
// includes which invoices they pay again.
func (r *Request) SamePayments(other *Request) bool {
	same := func(a, b *approval.File) bool {
		sameAgain := bytes.Equal(settlement.FieldOf(&a.Tx).Again, settlement.FieldOf(&b.Tx).Again)
		return a.Tx.Nonce == b.Tx.Nonce && sameAgain && settlement.SamePayments(&a.Tx, &b.Tx)
	}
	own, others := r.field(), other.field()
	sameName := !r.hasField() || !other.hasField() || (own.Tag == others.Tag && own.Content == others.Content)
	return r.Genesis() == other.Genesis() && sameName && slices.EqualFunc(r.files, other.files, same)
}

// SharesName reports whether two requests have one sender and one name. If either is nameless, that means a ticket in
// common.
func (r *Request) SharesName(other *Request) bool {
	if r.Sender() != other.Sender() {
		return false
	}
	if r.hasField() && other.hasField() {
		return r.field().Tag == other.field().Tag
	}

	own := map[uint64]bool{}
	for _, file := range r.files {
		for _, ticket := range payer.TicketsOf(file) {
			own[ticket] = true
		}
	}
	return slices.ContainsFunc(other.files, func(file *approval.File) bool {
		return slices.ContainsFunc(payer.TicketsOf(file), func(ticket uint64) bool { return own[ticket] })
	})
}

// Competes reports whether two requests are different versions of one name, which should not wait together. Two deals of
// one run do not, and neither do two nameless cancellations of different tickets.
func (r *Request) Competes(other *Request) bool {
	if r.id == other.id || r.IsCancellation() != other.IsCancellation() || !r.SharesName(other) {
		return false
	}
	areParts := r.IsCancellation() || (r.hasField() && r.field().Content == other.field().Content)
	return !areParts || slices.ContainsFunc(other.files, r.hasTicketOf)
}

func (r *Request) hasTicketOf(file *approval.File) bool {
	return slices.ContainsFunc(r.files, func(own *approval.File) bool { return own.Tx.Nonce == file.Tx.Nonce })
}
