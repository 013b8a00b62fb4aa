//go:build unix

package conformance

import (
	"fmt"
	"slices"
	"strconv"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// Endings of a name.
const (
	firstDeal  = "#1"
	secondDeal = "#2"
	lineEnd    = "\r"
)

// wages pays 1 POS to the payee in each row. The memo identifies a row.
func (s *scene) wages(rows int) deal {
	d := deal{name: "wages"}
	for i := range rows {
		d.parts = append(d.parts, s.part(s.payee, "POS", pos, fmt.Sprint("row ", i+1)))
	}
	return d
}

// ending is the same deal under a longer name.
func (d deal) ending(suffix string) deal { return deal{d.name + suffix, d.parts} }

// corrected is the deal with another amount in its first row.
func (d deal) corrected() deal { return d.changing(0, func(row *part) { row.Amount += pos }) }

// changing is the deal with a change in one row.
func (d deal) changing(row int, change func(*part)) deal {
	parts := slices.Clone(d.parts)
	change(&parts[row])
	return deal{d.name, parts}
}

// asPayment is the operation that pays the first row of a deal.
func (d deal) asPayment() operation {
	row := d.parts[0]
	return operation{
		Op: "pay", Name: d.name, To: row.To.String(), Asset: row.Asset, Amount: strconv.FormatUint(row.Amount, 10), Memo: row.Memo,
	}
}

// payRow pays a deal of one row as a plain payment.
func (c *caller) payRow(d deal) *call { return c.settle(d, d.asPayment()) }

// payPayroll pays from a CSV file, which only the command line can.
func (c *caller) payPayroll(d deal) *call {
	return c.read("payroll", operation{Name: d.name, Parts: d.parts})
}

// runDeal is a deal of a run, under the name NAME#i, with its transaction.
type runDeal struct {
	deal
	tx chain.Tx
}

// run divides rows into deals of a size, as another machine would. The command line's size is [chain.MaxParts].
func (s *scene) run(rows deal, size int) (deals []runDeal) {
	var txs []*chain.Tx
	for parts := range slices.Chunk(rows.parts, size) {
		d := deal{settlement.DealName(rows.name, len(deals)), parts}
		deals = append(deals, runDeal{deal: d})
		txs = append(txs, new(s.ticketedDeal(d)))
	}

	content := settlement.RunContent(txs)
	for i, tx := range txs {
		s.name(rows.name).SetDeal(tx, i, len(txs), content, nil)
		deals[i].tx = *tx
	}
	return deals
}

// sendDeal sends the complete approval file of a run's deal.
func (c *caller) sendDeal(d runDeal) *call {
	return c.send(d.deal, c.scene.file(d.name, d.tx, c.scene.payer))
}
