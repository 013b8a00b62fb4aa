package history

import (
	"math"
	"slices"
	"strings"
	"time"
	"unique"

	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/desk/store"
	"github.com/posnet/posnet/internal/pay/request"
	"github.com/posnet/posnet/node/assets"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// Summary is what the index keeps of a request. It never changes. Without a record, only Version and Marks are set.
type Summary struct {
	Version
	Marks    Marks
	Recorded bool

	// These fields are those of the record.
	Kind         chain.TxKind
	Status       string
	Lost         *deskapi.Loss
	SupersededBy chain.Hash
	Time         time.Time

	Exchange bool
	// PaidRows and Paid count only the deals that are paid by this request.
	Rows, PaidRows int
	Totals, Paid   assets.Totals

	payees    []unique.Handle[Payee] // each once
	memos     string                 // in lower case, one in each line
	own, paid []chain.Hash           // the request's transactions, and those that count for it
	since     time.Time              // of its first paid deal; at the latest Time
	until     time.Time              // of its last paid deal, which may follow a rejection; at the earliest Time
	height    uint64                 // a loss from this height or below can change the record
	losses    api.Losses             // that the chain had when the record was last checked
}

// Version is a request among those of one name.
type Version struct {
	ID           chain.Hash
	Sender       chain.Address
	Name         string
	Cancellation bool
	Entered      time.Time
}

// VersionOf returns the version of a stored request.
func VersionOf(stored store.Record, r *request.Request) Version {
	return Version{ID: r.ID(), Sender: r.Sender(), Name: deskapi.NameOf(r), Cancellation: r.IsCancellation(), Entered: stored.Origin.Time}
}

// Marks is the part of a request's directory whose change outdates its record.
type Marks struct {
	Rejected, Ended, Lost bool
	Seen                  api.LossMark
}

// MarksOf returns the marks of a stored request.
func MarksOf(stored store.Record) Marks {
	return Marks{Rejected: stored.Rejected != nil, Ended: stored.Ended != nil, Lost: stored.IsLost(), Seen: stored.Seen().Mark()}
}

// Payee is a recipient with the name that it had.
type Payee struct {
	Address chain.Address
	Name    string
}

// FirstPayee returns that of the first row. There must be one.
func (s *Summary) FirstPayee() Payee { return s.payees[0].Value() }

// Payees returns those of all rows, each once.
func (s *Summary) Payees() []Payee {
	payees := make([]Payee, len(s.payees))
	for i, payee := range s.payees {
		payees[i] = payee.Value()
	}
	return payees
}

// Summary returns that of the record.
func (r *Record) Summary() *Summary {
	s := &Summary{
		ID: r.ID, Sender: r.Sender, Name: r.Name, Cancellation: r.Cancellation, Entered: r.Origin.Time,
		Marks: MarksOf(r.Record), Recorded: true,
		Kind: r.Kind, Status: r.Status, Lost: r.Lost, SupersededBy: r.SupersededBy, Time: r.Time,
		since: r.Time, until: r.Time, losses: r.Seen(),
	}

	var memos []string
	listed := map[chain.Address]bool{}
	for _, deal := range r.Deals {
		s.addDeal(&deal)
		for _, p := range deal.Payments {
			memos = append(memos, p.Memo)
			s.Exchange = s.Exchange || !p.From.IsZero()
			s.Totals.Add(r.Unit(p), uint64(p.Amount))
			if deal.IsPaid() {
				s.Paid.Add(r.Unit(p), uint64(p.Amount))
			}
			if !listed[p.To] {
				listed[p.To] = true
				s.payees = append(s.payees, unique.Make(Payee{p.To, r.Names[p.To]}))
			}
		}
	}

	s.memos = strings.ToLower(strings.Join(slices.Compact(memos), "\n"))
	if s.PaidRows == s.Rows {
		s.Paid = s.Totals // saves memory
	}
	return s
}

func (s *Summary) addDeal(deal *Deal) {
	s.own = append(s.own, deal.ID)
	s.Rows += len(deal.Payments)
	s.height = max(s.height, deal.Height)
	if deal.Status == request.Replaced && deal.Height == 0 { // another change of keys has overtaken it, at an unknown height
		s.height = math.MaxUint64
	}
	if !deal.IsPaid() {
		return
	}

	s.paid = append(s.paid, deal.Transaction)
	s.PaidRows += len(deal.Payments)
	if !deal.Time.IsZero() && deal.Time.Before(s.since) {
		s.since = deal.Time
	}
	if deal.Time.After(s.until) {
		s.until = deal.Time
	}
}

// HasPaid reports whether the record counts a transaction as a paid deal of the request.
func (s *Summary) HasPaid(tx chain.Hash) bool { return slices.Contains(s.paid, tx) }

// transactions returns all with which the request has to do, each once.
func (s *Summary) transactions() []chain.Hash {
	all := slices.Clone(s.own)
	for _, tx := range s.paid {
		if !slices.Contains(s.own, tx) {
			all = append(all, tx)
		}
	}
	return all
}

// mayHaveLost reports whether a chain with these losses may lack what the record says.
func (s *Summary) mayHaveLost(losses api.Losses) bool {
	first, changed := losses.FirstLostSince(s.losses)
	return changed && s.height >= first
}
