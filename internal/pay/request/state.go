package request

import (
	"slices"

	"github.com/posnet/posnet/internal/pay/payer"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/settlement"
)

// The statuses of a request and of its deals. A request that has ended may have paid some of its rows.
const (
	Incomplete = payer.StatusIncomplete       // approvals are missing
	Complete   = payer.StatusComplete         // it can be sent
	Pending    = api.OutcomePending           // a node has its next deal
	Final      = string(settlement.Final)     // all of it has happened
	Cancelled  = string(settlement.Cancelled) // a cancellation has used a ticket
	Replaced   = api.OutcomeReplaced          // something else has used a ticket; of a cancellation: all were paid
	Expired    = api.OutcomeExpired           // its name can be proposed again
	Unknown    = "unknown"                    // another transaction has used a ticket, and no node still has it
)

// IsOpen reports whether a request or a deal with this status can still become final.
func IsOpen(status string) bool { return isUnsent(status) || status == Pending }

func isUnsent(status string) bool { return status == Incomplete || status == Complete }

// State is what has become of a request.
type State struct {
	Status   string `json:"status"`
	Rows     int    `json:"rows"` // 0 if it makes no payments
	PaidRows int    `json:"paidRows"`
	// Missing has, for each account, the most approvals that one deal lacks, and the keys that can add any.
	Missing   []chain.Missing `json:"missing,omitempty"`
	Approvals []Approval      `json:"approvals"`
	Deals     []Deal          `json:"deals"`
}

// Approval is a key that has signed the request.
type Approval struct {
	chain.Signer
	Void bool `json:"void,omitempty"` // the key does not count any more
}

// Deal is what has become of one file.
type Deal struct {
	Name   string     `json:"name,omitempty"`
	ID     chain.Hash `json:"id"`
	Rows   int        `json:"rows"`
	Status string     `json:"status"`
	Height uint64     `json:"height,omitempty"` // of the block that used the ticket
	UsedBy chain.Hash `json:"usedBy,omitzero"`  // the transaction that has the ticket, if it is another
	Asset  string     `json:"asset,omitempty"`  // that a final issue has created
	// PartlyPaid means that the file is a cancellation with the field, and that some deals of its run were paid before it.
	PartlyPaid bool `json:"partlyPaid,omitempty"`

	agreement chain.Agreement // nil if the ticket is used
	contested bool            // another transaction may wait with its name
}

// IsOpen reports whether the request can still become final.
func (s *State) IsOpen() bool { return IsOpen(s.Status) }

// IsSendable reports whether the request is open, and has all approvals.
func (s *State) IsSendable() bool { return s.Status == Complete || s.Status == Pending }

// Count is the number of deals that have one of the statuses.
func (s *State) Count(statuses ...string) (deals int) {
	for _, deal := range s.Deals {
		if slices.Contains(statuses, deal.Status) {
			deals++
		}
	}
	return deals
}

// next is the index of the first deal that is not final, or -1.
func (s *State) next() int {
	return slices.IndexFunc(s.Deals, func(d Deal) bool { return d.Status != Final })
}

// first returns the first of the statuses that a deal has, or "".
func (s *State) first(statuses ...string) string {
	for _, status := range statuses {
		if s.Count(status) > 0 {
			return status
		}
	}
	return ""
}

// statusOfRun is that of the next deal, unless a later one forbids sending it. A later cancellation does not: the run
// has ended only when the deals before that are final too.
func (s *State) statusOfRun() string {
	next := s.next()
	if next < 0 {
		return Final
	}

	status := s.Deals[next].Status
	blocked := s.first(Replaced, Unknown, Expired)
	switch {
	case !IsOpen(status):
		return status
	case blocked != "" && status == Pending:
		return Pending
	case blocked != "":
		return blocked
	case len(s.Missing) > 0:
		return Incomplete
	}
	return status
}

// statusOfCancellation is final when all tickets are used, and it has stopped at least one deal.
func (o *Opened) statusOfCancellation() string {
	if status := o.first(Incomplete, Complete, Pending, Expired); status != "" {
		return status
	}
	if paid, all := o.CancelledDeals(); paid < all {
		return Final
	}
	return o.first(Unknown, Replaced)
}

// CancelledDeals counts the deals that a cancellation is about, and those of them that were, or may have been, paid first.
// The tickets of NAME and NAME#1 stand for one deal. So does a cancellation with the field: see [Deal.PartlyPaid].
func (o *Opened) CancelledDeals() (paid, all int) {
	isPaid := map[string]bool{}
	for i, file := range o.request.files {
		name := file.Name
		if o.request.isSpelling(name) {
			name = ""
		}
		isPaid[name] = isPaid[name] || o.Deals[i].Status == Replaced || o.Deals[i].Status == Unknown
	}

	for _, is := range isPaid {
		if is {
			paid++
		}
	}
	return paid, len(isPaid)
}

// addMissing merges what one deal lacks.
func (s *State) addMissing(m chain.Missing) {
	at := slices.IndexFunc(s.Missing, func(other chain.Missing) bool { return other.Account == m.Account && other.New == m.New })
	if at < 0 {
		s.Missing = append(s.Missing, m)
		return
	}

	all := &s.Missing[at]
	if m.More > all.More {
		all.More = m.More
		all.Level = m.Level
	}
	for _, key := range m.Keys {
		if !slices.Contains(all.Keys, key) {
			all.Keys = append(all.Keys, key)
		}
	}
}
