package payroll

import (
	"errors"
	"fmt"
	"slices"
	"strings"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/pkg/files/textfile"
)

// Invoice is one that a person has named by its payee and its memo. It stands for that invoice in every asset.
type Invoice struct {
	Written   string
	payee     chain.Address
	reference chain.Tag
}

// Invoices are those that are paid again.
type Invoices []Invoice

// ParseInvoices reads values of the form PAYEE,MEMO. A payee's name may have commas too, so the payee is the shortest
// beginning that readAddress accepts.
func ParseInvoices(values []string, readAddress func(string) (chain.Address, error)) (all Invoices, _ error) {
	for _, value := range values {
		invoice, err := parseInvoice(value, readAddress)
		if err != nil {
			return nil, fmt.Errorf("%s: %w", textfile.Quote(value), err)
		}
		all = append(all, invoice)
	}
	return all, nil
}

func parseInvoice(value string, readAddress func(string) (chain.Address, error)) (Invoice, error) {
	fields := strings.Split(value, ",")
	fault := errors.New("write PAYEE,MEMO")
	for i := 1; i < len(fields); i++ {
		payee, err := readAddress(strings.TrimSpace(strings.Join(fields[:i], ",")))
		if err == nil {
			return Invoice{Written: value, payee: payee, reference: chain.Reference([]byte(strings.Join(fields[i:], ",")))}, nil
		}
		if i == 1 {
			fault = err
		}
	}
	return Invoice{}, fault
}

// InvoiceOf returns the invoice of a payment with its effective memo.
func InvoiceOf(payment chain.Part) Invoice {
	return Invoice{payee: payment.To, reference: chain.Reference(payment.Memo)}
}

// Matches reports whether a payment, with its effective memo, is for the invoice.
func (i Invoice) Matches(payment chain.Part) bool {
	return payment.To == i.payee && chain.Reference(payment.Memo) == i.reference
}

// Has reports whether a payment is for one of the invoices. It is a [Job.Again].
func (all Invoices) Has(payment chain.Part) bool {
	return slices.ContainsFunc(all, func(i Invoice) bool { return i.Matches(payment) })
}

// MarkAgain returns the indices of the payments of a transaction that again accepts. again may be nil.
func MarkAgain(tx *chain.Tx, again func(chain.Part) bool) (indices []byte) {
	if again == nil {
		return nil
	}
	for i, payment := range tx.Payments() {
		if again(payment) {
			indices = append(indices, byte(i))
		}
	}
	return indices
}
