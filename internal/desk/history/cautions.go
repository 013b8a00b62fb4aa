package history

import (
	"fmt"
	"time"

	"github.com/posnet/posnet/internal/pay/addressbook"
	"github.com/posnet/posnet/internal/pay/review"
	"github.com/posnet/posnet/node/chain"
)

// maxNamedRows is how many rows the text of a caution lists. A page marks them all.
const maxNamedRows = 20

// Caution is a warning, and the request whose comparison has led to it, if there is one.
type Caution struct {
	review.Warning
	Other chain.Hash
	// IsPaid means that the other request has paid the same as the rows.
	IsPaid bool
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

	byPayee := map[chain.Address][]Row{}
	for _, row := range rows {
		byPayee[row.To] = append(byPayee[row.To], row)
	}

	for _, row := range rows {
		if row.Number != byPayee[row.To][0].Number {
			continue
		}

		for _, name := range book.NamesOf(row.To) {
			// A loss may have undone that payment, so the text does not call it paid.
			if last := x.payments.names[addressbook.NameKey(name)]; last.by != nil && last.address != row.To {
				cautions = append(cautions, cautionAbout(byPayee[row.To], last.by.ID, fmt.Sprintf(
					"the address of “%s” has changed: it was %s in %s. Confirm the new one through a contact that you had before",
					name, last.address, last.by.Label())))
			}
		}
	}
	return cautions
}

// HasPaid reports whether a record has had a payment to an address.
func (x *Index) HasPaid(address chain.Address) bool {
	x.mu.RLock()
	defer x.mu.RUnlock()
	return x.payments.addresses[address]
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
		caution := Duplicates(equal[other], other.ID, "paid in "+other.Label())
		caution.IsPaid = true
		cautions = append(cautions, caution)
	}
	return cautions
}

// Duplicates is the caution about some rows. where says what another request has done with their equals.
func Duplicates(rows []Row, other chain.Hash, where string) Caution {
	subject := "this may be a duplicate"
	switch {
	case len(rows) > 1 && len(rows) <= maxNamedRows:
		subject = fmt.Sprintf("rows %s may be duplicates", rangesOf(rows))
	case len(rows) > 1:
		subject = fmt.Sprintf("%d rows, of which row %d is the first, may be duplicates", len(rows), rows[0].Number)
	case rows[0].Number > 0:
		subject = fmt.Sprintf("row %d may be a duplicate", rows[0].Number)
	}
	return cautionAbout(rows, other, subject+": the same payee, amount and memo were "+where)
}

func cautionAbout(rows []Row, other chain.Hash, text string) Caution {
	return Caution{Text: text, Rows: rangesOf(rows), Other: other}
}

func rangesOf(rows []Row) review.RowRanges {
	numbers := make([]int, len(rows))
	for i, row := range rows {
		numbers[i] = max(row.Number, 1)
	}
	return review.RangesOf(numbers)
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
