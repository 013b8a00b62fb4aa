package web

import (
	"cmp"
	"fmt"
	"net/http"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/desk/history"
	"github.com/posnet/posnet/internal/pay/addressbook"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/statement"
)

func beginDownload(w http.ResponseWriter, name string, format statement.Format) {
	w.Header().Set("Content-Type", format.MediaType())
	w.Header().Set("Content-Disposition", fmt.Sprintf("attachment; filename=%q", name+"."+string(format)))
}

func (s *site) downloadStatement(format statement.Format) handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		account, err := accountOf(r)
		if err != nil {
			return err
		}
		period, err := periodOf(r)
		if err != nil {
			return err
		}

		read, err := s.desk.Statement(r.Context(), account, r.Form.Get("asset"), period)
		if err != nil {
			return err
		}
		name := fmt.Sprintf("%s-%s-%s", period.Name(), read.Asset, account)
		if read.Gap != nil {
			name = "incomplete-" + name
		}
		if read.Provisional {
			name += "-provisional"
		}

		book, _ := bookOf(r.Context())
		names := statementNames{index: s.desk.Index(), book: book}
		beginDownload(w, name, format)
		_ = read.WriteExtended(w, format, []string{"name", "payment", "approved by"}, names.of) // it fails only if the browser has gone
		return nil
	}
}

// statementNames finds the names for the rows of a statement.
type statementNames struct {
	index *history.Index
	book  *addressbook.Book
	last  *history.Record // that was read; the rows of a request follow each other
}

// of returns the names of the counterparty, the payment and the approvers. Those of a record precede today's.
func (n *statementNames) of(row *statement.Row) []string {
	var payment, counterparty string
	nameOf := n.book.Name
	if row.Transaction != nil {
		if owner := n.index.Owner(*row.Transaction); owner != nil {
			payment = titleOf(itemOf(owner))
			recorded := n.namesIn(owner.ID)
			nameOf = func(address chain.Address) string { return cmp.Or(recorded[address], n.book.Name(address)) }
		}
	}
	if row.Counterparty != nil {
		counterparty = nameOf(*row.Counterparty)
	}

	var approvers []string
	for _, key := range row.ApprovedBy {
		approvers = append(approvers, cmp.Or(nameOf(key), key.String()))
	}
	return []string{counterparty, payment, listOf(approvers)}
}

func (n *statementNames) namesIn(id chain.Hash) map[chain.Address]string {
	if n.last == nil || n.last.ID != id {
		var err error
		if n.last, err = n.index.Load(id); err != nil { // the request is open, or its record is damaged
			return nil
		}
	}
	return n.last.Names
}

func listOf(names []string) string {
	return strings.Join(slices.Compact(slices.Sorted(slices.Values(names))), ", ")
}
