package history

import (
	"fmt"
	"time"

	"github.com/posnet/posnet/internal/pay/addressbook"
	"github.com/posnet/posnet/node/chain"
)

// Caution is a warning that comes from comparing a request with another.
type Caution struct {
	Text  string
	Other chain.Hash
}

// Row is a payment that a request has yet to make.
type Row struct {
	Payment
	Number int // from 1; 0 if the request has no other row
}

// ChangedAddresses warns of each payee whose name in a book was last paid at another address.
func (x *Index) ChangedAddresses(rows []Row, book *addressbook.Book) (cautions []Caution) {
	x.mu.RLock()
	defer x.mu.RUnlock()

	seen := map[chain.Address]bool{}
	for _, row := range rows {
		name := book.Name(row.To)
		if name == "" || seen[row.To] {
			continue
		}
		seen[row.To] = true

		// A loss may have undone that payment, so the text does not call it paid.
		if last := x.payments.names[addressbook.NameKey(name)]; last.by != nil && last.address != row.To {
			cautions = append(cautions, Caution{Other: last.by.ID, Text: fmt.Sprintf(
				"the address of “%s” has changed: it was %s in %s. Confirm the new one through a contact that you had before",
				name, last.address, last.by.Label())})
		}
	}
	return cautions
}

// PaidDuplicates warns of the rows of a request that equal those in other records. It leaves out the records that a loss
// may have made untrue.
func (x *Index) PaidDuplicates(id chain.Hash, rows []Row) (cautions []Caution) {
	x.mu.RLock()
	defer x.mu.RUnlock()

	var others []*Summary
	equal := map[*Summary][]Row{}
	for _, row := range rows {
		other := x.payments.rows[row.Key()]
		if other == nil || other.ID == id || x.byID[other.ID] != other || x.unchecked[other.ID] {
			continue
		}
		if equal[other] == nil {
			others = append(others, other)
		}
		equal[other] = append(equal[other], row)
	}

	for _, other := range others {
		cautions = append(cautions, Duplicates(equal[other], other.ID, "paid in "+other.Label()))
	}
	return cautions
}

// Duplicates is the caution about some rows. where says what another request has done with their equals.
func Duplicates(rows []Row, other chain.Hash, where string) Caution {
	subject := "this may be a duplicate"
	switch {
	case len(rows) > 1:
		subject = fmt.Sprintf("%d rows, of which row %d is the first, may be duplicates", len(rows), rows[0].Number)
	case rows[0].Number > 0:
		subject = fmt.Sprintf("row %d may be a duplicate", rows[0].Number)
	}
	return Caution{Other: other, Text: subject + ": the same payee, amount and memo were " + where}
}

// Label names a recorded request in a sentence, with its date.
func (s *Summary) Label() string { return Quote(s.Name) + " of " + s.Time.UTC().Format(time.DateOnly) }

// Quote names a request in a sentence.
func Quote(name string) string {
	if name == "" {
		return "a request without a name"
	}
	return "“" + name + "”"
}
