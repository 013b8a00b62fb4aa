package ledger

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/chain"
)

// scripted is a transaction as three bytes of a script describe it.
type scripted struct {
	form  string // nameless, single, deal or cancellation
	name  string // two names have the same tickets, and differ in their case
	deal  int    // the number in its run; 0 for the ticket of the name
	file  byte   // the content of its run
	memos []string
	again []byte
}

func readScripted(b []byte) scripted {
	memos := []string{"", "7", " 007", "inv 8", "INV8", "a", "b", "9"}
	s := scripted{
		form: []string{"nameless", "single", "deal", "cancellation"}[b[0]%4], name: []string{"a", "A", "b", "c"}[b[0]/4%4],
		file: 1 + b[0]/16%2, memos: []string{memos[b[1]%8], memos[b[1]/8%8]},
	}
	switch s.form {
	case "nameless":
		s.deal = int(b[2] % 3)
	case "deal":
		s.deal = 1 + int(b[2]%3)
	case "cancellation":
		s.memos = nil
	}
	if s.form == "single" || s.form == "deal" {
		s.again = [][]byte{nil, {0}, {1}, {0, 1}}[b[2]/4%4]
	}
	return s
}

// ticket is the text from which the ticket of a deal of the name is derived.
func (s scripted) ticket(deal int) string {
	if deal == 0 {
		return strings.ToLower(s.name)
	}
	return fmt.Sprint(strings.ToLower(s.name), "#", deal)
}

func (s scripted) sign(o office) []byte {
	name := &chain.Name{Tag: o.tag(s.ticket(0)), Also: o.tag(s.ticket(1)).Ticket(), Again: s.again}
	if s.name != s.ticket(0) {
		name.Tag[15]++
	}
	tx := transferTo(acme, 1)
	if s.form != "cancellation" {
		tx = bills(s.memos...)
	}

	switch s.form {
	case "nameless":
		name = nil
	case "single":
		name.Content, name.Deals, name.Reference = chain.Tag{9}, 1, chain.Reference([]byte(s.name))
	case "deal":
		name.Content, name.Deals, name.Also = chain.Tag{s.file}, 2, 0
	}
	return o.send(tx, o.tag(s.ticket(s.deal)).Ticket(), name)
}

// owners has each invoice with the name that pays it: "" if it is nameless, and "again" if only payments made again have it.
func (s scripted) owners() map[string]string {
	owners := map[string]string{}
	for i, memo := range s.memos {
		if memo == "" && s.form == "single" {
			memo = s.name
		}
		invoice := strings.ToLower(strings.TrimLeft(strings.ReplaceAll(memo, " ", ""), "0"))
		switch {
		case invoice == "":
		case s.form == "nameless":
			owners[invoice] = ""
		case !slices.Contains(s.again, byte(i)):
			owners[invoice] = s.name
		case owners[invoice] == "":
			owners[invoice] = "again"
		}
	}
	return owners
}

// isNameUsed reports whether one of the final transactions has used the ticket or the name of s.
func (s scripted) isNameUsed(final []scripted) bool {
	paidDeals := 0
	firstOnTicket := map[int]scripted{}
	for _, f := range final {
		if f.ticket(0) != s.ticket(0) {
			continue
		}
		for deal := range 4 {
			uses := deal == f.deal || (deal == 0 && f.form == "deal") || (deal == 1 && f.form == "cancellation")
			if _, isUsed := firstOnTicket[deal]; uses && !isUsed {
				firstOnTicket[deal] = f
			}
		}

		if f.form == "nameless" || s.form == "nameless" || f.name != s.name {
			continue
		}
		isOtherDeal := s.form == "deal" && f.file == s.file && f.deal != s.deal
		if f.form != "deal" || (!isOtherDeal && s.form != "cancellation") {
			return true
		}
		paidDeals++
	}

	if s.form == "nameless" {
		_, isUsed := firstOnTicket[s.deal]
		return isUsed
	}
	isPaid := s.form == "cancellation" && paidDeals >= 2
	return isPaid || firstOnTicket[0].form == "nameless" || firstOnTicket[max(s.deal, 1)].form == "nameless"
}

// refusalAfter says from the history alone what the ledger decides from its records.
func (s scripted) refusalAfter(final []scripted) chain.RefusalCode {
	if s.isNameUsed(final) {
		return chain.RefusedNonceUsed
	}
	for invoice, owner := range s.owners() {
		i := slices.IndexFunc(final, func(f scripted) bool {
			_, pays := f.owners()[invoice]
			return pays
		})
		if i < 0 || owner == "again" {
			continue
		}

		switch first := strings.TrimPrefix(final[i].owners()[invoice], "again"); {
		case first == owner:
		case s.form == "nameless":
			return chain.RefusedNotEntitled
		default:
			return chain.RefusedInvoicePaid
		}
	}
	return ""
}

// FuzzNamesAndInvoices checks that the ledger refuses a transaction exactly if an earlier one has its name or its invoice.
func FuzzNamesAndInvoices(f *testing.F) {
	f.Add([]byte{1, 1, 0, 5, 2, 0, 5, 3, 0, 0, 4, 1, 9, 2, 4})           // single payments, and names with one ticket
	f.Add([]byte{2, 1, 1, 18, 3, 0, 3, 0, 0, 2, 7, 0, 0, 0, 1, 7, 0, 0}) // a run, another file, and cancellations
	f.Add([]byte{0, 1, 1, 1, 0, 0, 3, 0, 0, 8, 2, 0, 13, 9, 12})         // nameless transactions first
	f.Fuzz(func(t *testing.T, script []byte) {
		o := newOffice(t)
		var final []scripted
		for ; len(script) >= 3 && len(final) < 20; script = script[3:] {
			s := readScripted(script)
			out, err := Apply(o, o.tree, o.input(s.sign(o)))

			var got chain.RefusalCode
			if refusal, refused := errors.AsType[*chain.Refusal](err); refused {
				got, err = refusal.Code, nil
			}
			if want := s.refusalAfter(final); got != want || err != nil {
				t.Fatalf("%+v after %+v: got %q (%v), want %q", s, final, got, err, want)
			}
			if got == "" {
				o.store(out)
				final = append(final, s)
			}
		}
	})
}
