//go:build unix

package conformance

import (
	"cmp"
	"crypto/ed25519"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"slices"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/settlement"
)

// audit compares the chain with everything that the callers were told. It follows every scenario and history.
func (s *scene) audit() {
	s.t.Helper()
	var payments []*call
	for _, c := range s.journal.allCalls() {
		if s.finish(c).Result == crashed {
			s.t.Errorf("%s crashed: %s", c.what, c.Message)
		}
		if c.order != nil {
			payments = append(payments, c)
		}
	}

	if s.journal.sawUnreadable() {
		s.t.Error("the gateway could not decode a submission")
	}
	s.auditSignatures()
	s.auditFields(payments)
	s.deliverLate()

	final := s.finalTransactions()
	s.auditNames(final)
	s.auditInvoices(final)
	s.auditDeals(final)
	s.auditAtMostOnce(payments, final)
	for _, c := range payments {
		if c.Code == invoicePaid {
			s.auditPaidInvoice(c, final)
		}
		switch c.Result {
		case paid:
			s.auditPaid(c, payments, final)
		case refused:
			s.auditRefused(c, payments)
		case cancelled:
			s.auditCancelled(c, final)
		}
	}
}

func (s *scene) auditSignatures() {
	for _, seen := range s.journal.sightings() {
		valid := len(seen.tx.Signers()) > 0
		seen.tx.EachSignature(s.genesis, seen.id, func(by chain.Signer, message []byte, signature chain.Signature) {
			valid = valid && ed25519.Verify(by.Key[:], message, signature[:])
		})
		if !valid {
			s.t.Errorf("transaction %s was sent with a signature that is invalid on this chain", seen.id)
		}
	}
}

// deliverLate gives the validator every transaction that a node may still hold, and waits until none can become final.
func (s *scene) deliverLate() {
	sent := s.journal.sightings()
	for _, tx := range s.left {
		sent = append(sent, sighting{tx: tx, inFlight: true})
	}
	slices.SortStableFunc(sent, func(a, b sighting) int { return cmp.Compare(a.tx.Tx.Nonce, b.tx.Tx.Nonce) })
	for _, seen := range sent {
		if seen.inFlight {
			s.must(poll(func() error { return s.deliver(seen.tx) }))
		}
	}
}

func (s *scene) deliver(tx *chain.SignedTx) error {
	a, err := s.chain.put(tx)
	if err != nil {
		return err
	}
	if a.status >= http.StatusInternalServerError {
		return errors.New(string(a.body))
	}
	if a.verdict() != "pending" {
		return nil
	}

	var outcome api.Outcome
	s.must(a.decode(&outcome))
	if next := s.account(tx.Tx.From).Nonce + 1; len(outcome.MissingNonces) > 0 && next < tx.Tx.Nonce {
		s.offer(s.other(next)) // the account's next payment would release it
	}
	return fmt.Errorf("transaction %s stays pending", outcome.Id)
}

// finalTransactions are those that the payer has sent.
func (s *scene) finalTransactions() []*chain.Tx {
	path := "/accounts/" + addressOf(s.payer).String() + "/transactions?direction=out&kinds=all&limit=100"
	var final []*chain.Tx
	for cursor := ""; ; {
		var page api.HistoryPage
		s.must(s.chain.get(path+cursor, &page))
		for _, entry := range page.Transactions {
			final = append(final, settlement.TxOf(&entry.Tx))
		}

		if page.Next == nil {
			return final
		}
		cursor = "&cursor=" + url.QueryEscape(*page.Next)
	}
}

func (s *scene) isFinal(id chain.Hash) bool {
	var found api.Transaction
	s.must(poll(func() error {
		a, err := s.chain.ask(http.MethodGet, "/transactions/"+id.String(), nil)
		if err != nil || a.status == http.StatusNotFound {
			return err
		}
		return a.decode(&found)
	}))
	return found.Status == "final"
}

// paying selects the transactions with the contents of an order.
func paying(o order, final []*chain.Tx) (ids []string) {
	for _, tx := range final {
		if o.matches(tx) {
			ids = append(ids, tx.ID().String())
		}
	}
	return ids
}

// mayBelongTo reports whether a transaction pays an order, and is not known to have another name.
func (s *scene) mayBelongTo(o order, tx *chain.Tx) bool {
	return o.matches(tx) && (!chain.IsTicket(tx.Nonce) || tx.Nonce == s.name(o.name).Ticket())
}

func (s *scene) payingUnderName(o order, final []*chain.Tx) []string {
	return paying(o, slices.DeleteFunc(slices.Clone(final), func(tx *chain.Tx) bool { return !s.mayBelongTo(o, tx) }))
}

// auditDeals compares what callers were told about deals with the transactions that have their tickets.
func (s *scene) auditDeals(final []*chain.Tx) {
	for _, c := range s.journal.allCalls() {
		if c.deal == nil || (c.Result != paid && c.Result != cancelled) {
			continue
		}

		want, by := s.ticketedDeal(*c.deal), ""
		for _, tx := range final {
			if tx.Nonce == want.Nonce && chain.SamePayments(tx, &want) {
				by = tx.ID().String()
			}
		}
		wronglyPaid := c.Result == paid && (by == "" || by != c.TxID)
		if wronglyPaid || (c.Result == cancelled && by != "") {
			s.t.Errorf("%s was reported as %s %s, but on the chain it is made by %q", c.what, c.Result, c.TxID, by)
		}
	}
}

func (s *scene) auditAtMostOnce(payments []*call, final []*chain.Tx) {
	names := map[order]map[string]bool{} // by contents
	for _, c := range payments {
		contents := c.order.contents()
		if names[contents] == nil {
			names[contents] = map[string]bool{}
		}
		names[contents][c.order.name] = true
	}

	for contents, orders := range names {
		var ids []string // without those that the test has made under other names
		for name := range orders {
			ids = append(ids, s.payingUnderName(contents.named(name), final)...)
		}
		slices.Sort(ids)
		if ids = slices.Compact(ids); len(ids) > len(orders) {
			s.t.Errorf("%d order(s) with the memo %q were paid %d times: %v", len(orders), contents.memo, len(ids), ids)
		}
	}
}

func (s *scene) auditPaid(c *call, payments []*call, final []*chain.Tx) {
	if !slices.Contains(s.payingUnderName(*c.order, final), c.TxID) {
		s.t.Errorf("%s was reported as paid by %s, but the chain has no such payment", c.what, c.TxID)
	}
	for _, other := range payments {
		sameName := other.order.name == c.order.name
		if other.Result == paid && sameName != (other.TxID == c.TxID) {
			s.t.Errorf("%s was reported as paid by %s, and %s by %s", c.what, c.TxID, other.what, other.TxID)
		}
	}
}

// auditRefused requires that no node held a transaction of the payment that the client knew of.
func (s *scene) auditRefused(c *call, payments []*call) {
	equal := slices.DeleteFunc(slices.Clone(payments), func(other *call) bool { return other.order.contents() != c.order.contents() })
	hasOtherName := func(other *call) bool { return other.order.name != c.order.name }
	isShared := slices.ContainsFunc(equal, hasOtherName)
	equal = slices.DeleteFunc(equal, hasOtherName)

	sent := s.journal.sightings()
	for _, seen := range sent {
		tx := &seen.tx.Tx
		isAmbiguous := isShared && !chain.IsTicket(tx.Nonce) // an ordinary nonce does not show its name
		if !s.mayBelongTo(*c.order, tx) || tx.From != c.caller.Address || isAmbiguous {
			continue
		}

		accepted := slices.ContainsFunc(seen.accepted, func(at time.Time) bool { return c.knowsOf(at, equal) })
		failed := slices.ContainsFunc(sent, func(version sighting) bool {
			sameButFee := version.tx.Tx.Nonce == tx.Nonce && version.tx.Tx.ValidUntil == tx.ValidUntil
			return sameButFee && !version.failed.IsZero() && version.failed.Before(c.ended)
		})
		endedByInvoice := c.Code == invoicePaid && !s.isFinal(seen.id)
		if accepted && !failed && !endedByInvoice && !s.hasExpired(seen.tx) {
			s.t.Errorf("%s was reported as refused after a node had accepted %s: %s", c.what, seen.id, c.Message)
		}
	}
}

// knowsOf reports whether a call must know that a node accepted its payment at some time. calls are all that make that payment.
// The gateway does not see who has sent a transaction, so a time that may be another caller's does not count.
func (c *call) knowsOf(accepted time.Time, calls []*call) bool {
	wasRunning := func(other *call) bool { return other.began.Before(accepted) && other.ended.After(accepted) }
	isConcurrent := func(other *call) bool { return other != c && other.began.Before(c.ended) && other.ended.After(c.began) }
	if accepted.After(c.ended) || (accepted.After(c.began) && slices.ContainsFunc(calls, isConcurrent)) {
		return false
	}
	if c.caller.client.isCommandLine() {
		return true
	}

	// A library knows only what its own connection has sent.
	running := slices.DeleteFunc(slices.Clone(calls), func(other *call) bool { return !wasRunning(other) })
	isForeign := func(other *call) bool { return other.caller != c.caller }
	return len(running) > 0 && !slices.ContainsFunc(running, isForeign)
}

// hasExpired asks the validator. A client can also tell that from the time of the last block, without a submission.
func (s *scene) hasExpired(tx *chain.SignedTx) bool {
	a, err := s.chain.put(tx)
	s.must(err)
	return a.verdict() == "expired"
}

// expectExpired checks that a transaction has expired, and notes that for the audit. Once its ticket is used, the validator
// reports it as replaced.
func (s *scene) expectExpired(seen sighting) {
	s.t.Helper()
	if !s.hasExpired(seen.tx) {
		s.t.Fatalf("transaction %s has not expired", seen.id)
	}
	s.journal.expired(seen.id)
}

func (s *scene) auditCancelled(c *call, final []*chain.Tx) {
	if ids := s.payingUnderName(*c.order, final); len(ids) > 0 {
		s.t.Errorf("%s was reported as cancelled, but is paid by %v", c.what, ids)
	}
}

// expectPayments checks how often the chain has the contents of an order.
func (s *scene) expectPayments(o order, want int) {
	s.t.Helper()
	if ids := paying(o, s.finalTransactions()); len(ids) != want {
		s.t.Fatalf("the chain has %d payments with the memo %q, want %d", len(ids), o.memo, want)
	}
}
