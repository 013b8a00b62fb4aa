package payroll

import (
	"errors"
	"fmt"
	"slices"
	"strings"
	"time"

	"github.com/posnet/posnet/internal/pay/amounts"
	"github.com/posnet/posnet/internal/pay/audience"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/pkg/files/textfile"
)

// native is what an empty token address means in the files of crypto wallets: the chain's own coin.
const native = "native"

// Options say how to read a file. The zero value reads one whose columns are recognised by their names.
type Options struct {
	// IsKeyFile reports whether a recipient is a key file, or a name in an address book. It may be nil.
	IsKeyFile func(written string) bool
	// Audience is where the errors are shown, which decides the remedies that they name.
	Audience audience.Audience
	// ForDesk means that a command passes the warnings on to the approvers at a desk. Unused columns are then [Withheld].
	ForDesk bool
	// Meanings has what a person has chosen for each column of a [Preview]: a role of --column, [Shown] or [Withheld].
	// It may be nil.
	Meanings []string
	// FirstLine is where the payments begin, as a person has chosen in a [Preview]. 0 is the first line with a payee.
	FirstLine int
	// ConfirmedHeader is the line that a person has confirmed as the header, although it may be a payment; 0: none.
	ConfirmedHeader int
	// AllowNoMemo means that a person has said that the rows without a memo have no reference. See [File.CheckMemos].
	AllowNoMemo bool
	// Now decides which dates are far ahead. The zero value means the present.
	Now time.Time

	previewed bool              // a person sees, or has seen, which line is taken for the header
	columns   map[role]string   // the name or number of the chosen column
	ignored   []string          // names or numbers of columns
	asset     string            // of every row
	symbols   map[string]string // the asset for a value of the asset column, which is in lower case
	control   control
}

// reachesDesk reports whether everyone with a token of a desk will read the report.
func (o *Options) reachesDesk() bool { return o.ForDesk || o.Audience == audience.Form }

// SetColumn applies a value of --column: ROLE=COLUMN.
func (o *Options) SetColumn(text string) error {
	name, column, _ := strings.Cut(text, "=")
	use := role(strings.ToLower(strings.TrimSpace(name)))
	column = strings.TrimSpace(column)
	if !slices.Contains(roles, use) || column == "" {
		return errors.New("write from, to, amount, asset or memo, then = and the column's name or number, such as to=Wallet")
	}
	if o.columns[use] != "" {
		return fmt.Errorf("the column for %q is given twice", use)
	}

	if o.columns == nil {
		o.columns = map[role]string{}
	}
	o.columns[use] = column
	return nil
}

// IgnoreColumn applies a value of --ignore-column: a column's name or number.
func (o *Options) IgnoreColumn(column string) error {
	column = strings.TrimSpace(column)
	if column == "" {
		return errors.New("give the column's name or number")
	}
	o.ignored = append(o.ignored, column)
	return nil
}

// SetAsset applies a value of --asset: ASSET or SYMBOL=ASSET.
func (o *Options) SetAsset(text string) error {
	symbol, asset, hasSymbol := strings.Cut(text, "=")
	if !hasSymbol {
		asset = text
	}
	name, err := amounts.ParseName(asset)
	if err != nil {
		return err
	}

	if !hasSymbol {
		if o.asset != "" {
			return errors.New("a file has one default asset: give several as SYMBOL=ASSET")
		}
		o.asset = name.String()
		return nil
	}

	symbol = strings.ToLower(strings.TrimSpace(symbol))
	if symbol == "" || o.symbols[symbol] != "" || isAsset(strings.ToUpper(symbol)) {
		return errors.New("write SYMBOL=ASSET once for each symbol, such as EUR=EURB.812.3; a symbol is not itself an asset")
	}
	if o.symbols == nil {
		o.symbols = map[string]string{}
	}
	o.symbols[symbol] = name.String()
	return nil
}

// assetOf returns the ID of a row's asset. from is the column of the written value, or nil.
func (o *Options) assetOf(written string, from *column) (string, error) {
	if written == "" && from != nil && simplify(from.name) == "tokenaddress" {
		written = native
	}
	if asset := o.symbols[strings.ToLower(written)]; asset != "" {
		return asset, nil
	}

	_, err := chain.ParseAssetName(written)
	symbol, _, _ := strings.Cut(o.asset, ".")
	agrees := written == "" || written == o.asset || strings.EqualFold(written, symbol) || written == native && o.asset == "POS"
	agrees = agrees || o.Audience == audience.Form && IsCurrencyOf(written, o.asset)
	switch {
	case o.asset != "" && agrees:
		return o.asset, nil
	case o.asset == "" && err == nil:
		return written, nil
	case written == "":
		return "", fmt.Errorf("the asset is empty: fill it in, or %s", o.Audience.Choose("give it with --asset", chooseAsset))
	case err == nil:
		return "", fmt.Errorf("the asset %s %s", written, o.Audience.Choose("contradicts --asset "+o.asset, o.differsFromForm()))
	case written == native:
		return "", fmt.Errorf("an empty token address means the chain's own coin: fill it in, or %s",
			o.Audience.Choose("give --asset native=POS", chooseAsset))
	case o.asset != "":
		contradicts := fmt.Sprintf("contradicts --asset %s: if they are the same, give --asset %s",
			o.asset, textfile.Quote(written+"="+o.asset))
		return "", fmt.Errorf("the asset %s %s", textfile.Quote(written),
			o.Audience.Choose(contradicts, o.differsFromForm()+", or choose what it stands for"))
	}
	return "", amounts.NameError(fmt.Sprintf("%s is not an asset, because anyone can issue a symbol: write POS or an ID, or %s",
		textfile.Quote(written), o.Audience.Choose("give --asset "+textfile.Quote(written+"=ASSET"), chooseAsset)))
}

// IsCurrencyOf reports whether the symbol of an asset begins with the code of a currency, as EURB.812.3 does with EUR.
// Anyone can issue such a symbol, so it counts only for an asset that a person has chosen.
func IsCurrencyOf(code, asset string) bool {
	code = strings.ToUpper(code)
	return slices.Contains(currencies, code) && strings.HasPrefix(asset, code)
}

// chooseAsset is the remedy in a form for a row that lacks its asset.
const chooseAsset = "choose the asset in this form"

func (o *Options) differsFromForm() string {
	return fmt.Sprintf("is not %s, which this form names: correct one of them", o.asset)
}
