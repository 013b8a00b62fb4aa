package web

import (
	"html/template"
	"strconv"
	"time"

	"github.com/posnet/posnet/internal/pay/addressbook"
	"github.com/posnet/posnet/internal/pay/amounts"
	"github.com/posnet/posnet/node/assets"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/explorer"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/statement"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// functions are those of the templates. line makes invisible characters visible, so that no text looks like another.
var functions = template.FuncMap{
	"line": terminal.Line, "short": addressbook.Short, "count": count, "plural": plural, "until": until, "minute": minute,
	"zones": statement.Zones, "beginsWithWord": explorer.BeginsWithWord,
}

// party is an account or a key.
type party struct {
	Address chain.Address
	Name    string // in the address book, or ""
	Unknown bool   // it receives something, and the address book lacks it
}

func partyOf(book *addressbook.Book, address chain.Address) party {
	return party{Address: address, Name: book.Name(address)}
}

// recipientOf is [partyOf] for a payee or a new key.
func recipientOf(book *addressbook.Book, address chain.Address) party {
	return party{Address: address, Name: book.Name(address), Unknown: book.Unknown(address)}
}

// amount is a number such as 1,234.50, and the ID of its asset.
type amount struct{ Number, Asset string }

func amountOf(asset amounts.Asset, units api.Units) amount {
	return amount{Number: assets.Grouped(unitOf(asset).Unsigned(uint64(units))), Asset: asset.Name}
}

func amountsOf(totals assets.Totals) (all []amount) {
	for _, total := range totals {
		all = append(all, amount{Number: assets.Grouped(total.Number()), Asset: total.Unit.Asset})
	}
	return all
}

func unitOf(asset amounts.Asset) assets.Unit {
	return assets.Unit{Asset: asset.Name, Decimals: int(asset.Decimals)}
}

func count(n int) string { return assets.Grouped(strconv.Itoa(n)) }

func plural(n int, word string) string {
	if n == 1 {
		return "1 " + word
	}
	return count(n) + " " + word + "s"
}

// until writes an expiry to the minute.
func until(validUntil uint64) string {
	if t, ok := chain.TimeUntil(validUntil); ok {
		return minute(t)
	}
	return chain.FormatUntil(validUntil)
}

func minute(t time.Time) string { return t.UTC().Format("2006-01-02 15:04 UTC") }
