package payroll

import (
	"regexp"
	"slices"
	"strings"
	"unicode"

	"github.com/posnet/posnet/internal/pay/csvtext"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// role is what a column says about a payment.
type role string

const (
	roleFrom   role = "from"
	roleTo     role = "to"
	roleAmount role = "amount"
	roleAsset  role = "asset"
	roleMemo   role = "memo"
)

// roles is in the order of a file without a header.
var roles = []role{roleFrom, roleTo, roleAmount, roleAsset, roleMemo}

// headings are the names that have only one meaning, as [simplify] writes them. A note or a description is no memo,
// because it may be private. Adding a name changes the deals of a file that has it, which a later release may continue.
var headings = map[role][]string{
	roleFrom: {"from", "sender", "payer", "fromaddress", "senderaddress"},
	roleTo: {
		"to", "recipient", "receiver", "payee", "beneficiary", "destination", "wallet", "address",
		"walletaddress", "toaddress", "recipientaddress", "receiveraddress", "destinationaddress",
	},
	roleAmount: {"amount", "paymentamount", "payoutamount"},
	roleAsset:  {"asset", "currency", "currencycode", "token", "tokenaddress"},
	roleMemo:   {"memo", "reference", "paymentreference", "walletaddressmemo"},
}

var (
	// address also matches one that is mistyped.
	address = regexp.MustCompile(`(?i)\b` + chain.AddressPrefix + `1[a-z0-9]{20}|\.(pem|pub)\b`)
	// numberedHeading matches "90+", ">30", "1.", "31.12." and "Pos. 1".
	numberedHeading = regexp.MustCompile(`(?i)^\d+\+$|^[<>] ?\d+$|^[\d.]+\.$|^pos\. ?\d+$`)
)

// words returns those of a name such as "Net pay" or "sourceCurrency", in lower case.
func words(name string) []string {
	var spaced strings.Builder
	spaced.Grow(len(name))
	previous := ' '
	for _, r := range name {
		if unicode.IsLower(previous) && unicode.IsUpper(r) {
			spaced.WriteByte(' ')
		}
		spaced.WriteRune(unicode.ToLower(r))
		previous = r
	}
	return strings.FieldsFunc(spaced.String(), func(r rune) bool { return !unicode.IsLetter(r) && !unicode.IsDigit(r) })
}

// hasAddress is [address], with a quick way out for the many values that have none.
func hasAddress(text string) bool {
	lower := strings.ToLower(text)
	return (strings.Contains(lower, chain.AddressPrefix+"1") || strings.Contains(lower, ".p")) && address.MatchString(text)
}

func hasAny(found, wanted []string) bool {
	return slices.ContainsFunc(found, func(word string) bool { return slices.Contains(wanted, word) })
}

// simplify removes case, spaces and punctuation from a name.
func simplify(name string) string { return strings.Join(words(name), "") }

func sameName(a, b string) bool { return a == b || simplify(a) != "" && simplify(a) == simplify(b) }

func isNumber(text string) bool {
	_, ok := plainNumber(text)
	return ok
}

// isAmount reports whether a field is a number, also with a currency, a sign, brackets, or a dash in place of its decimals.
// Most of these are refused in a payment, so their row must not pass as the header.
func isAmount(field string) bool {
	const around = "+-−–—()[]<>,. \u00a0"
	return !numberedHeading.MatchString(field) && isNumber(strings.Trim(withoutCurrency(strings.Trim(field, around)), around))
}

// isValue reports whether a field cannot be a heading.
func isValue(field string) bool {
	return isAmount(field) || isAsset(field) || address.MatchString(field)
}

// isAsset requires a letter, because a date such as 15.12.2026 has the form of an ID too.
func isAsset(text string) bool {
	if strings.TrimSpace(text) != api.AssetPOS && strings.Count(text, ".") != 2 { // it saves making an error for each unused cell
		return false
	}
	_, err := chain.ParseAssetName(text)
	return err == nil && hasLetter(text)
}

// isStandardRow reports whether a record is from,to,amount,asset[,memo].
func isStandardRow(r record) bool {
	_, err := chain.ParseAssetName(r.field(3))
	return err == nil && r.field(1) != "" && isNumber(r.field(2))
}

// mayBePayment reports whether a record has an account or an asset, and also something like an amount. A mistyped
// payment must never pass as a title or a header.
func mayBePayment(r record) bool {
	var named, counted bool
	for _, field := range r.fields {
		switch {
		case isAsset(field):
			named = true
		case address.MatchString(field):
			named = true
			counted = counted || strings.ContainsAny(field, csvtext.Separators+"\n") // a whole row in one field
		default:
			counted = counted || strings.ContainsFunc(field, unicode.IsDigit)
		}
	}
	return named && counted
}

// isPayee reports whether a field is an address, a key file or a name in the address book.
func (o *Options) isPayee(field string) bool {
	isAddress := address.MatchString(field) && !strings.ContainsAny(field, csvtext.Separators) // and not a whole row
	return isAddress || (field != "" && o.IsKeyFile != nil && o.IsKeyFile(field))
}

// hasHeading reports whether a record has a name for the column of a role.
func (o *Options) hasHeading(r record, use role) bool {
	return slices.ContainsFunc(r.fields, func(field string) bool {
		chosen := o.columns[use] != "" && !isNumber(field) && sameName(field, o.columns[use])
		return chosen || slices.Contains(headings[use], simplify(field))
	})
}

func (o *Options) isCompleteHeader(r record) bool {
	return o.hasHeading(r, roleTo) && o.hasHeading(r, roleAmount) && !mayBePayment(r)
}

// hasKnownHeading reports whether a record has a name for the recipient or the amount.
func (o *Options) hasKnownHeading(r record) bool {
	return o.hasHeading(r, roleTo) || o.hasHeading(r, roleAmount)
}

// isPartialHeader reports whether a record has a name for the recipient or the amount, and no values. Beside the name for the
// recipient, it may have numbers such as 2027, unless it has a payee too.
func (o *Options) isPartialHeader(r record) bool {
	headsPayees := len(r.fields) > 1 && o.hasHeading(r, roleTo) && !o.namesPayee(r) && !mayBePayment(r)
	return headsPayees || (o.mayBeHeader(r) && o.hasKnownHeading(r))
}

// mayBeHeader reports whether a record has several fields, and neither an amount, an account nor an asset. Beside
// a name for the recipient or the amount, fields such as "(1)" and "EUR 2027" are headings too.
func (o *Options) mayBeHeader(r record) bool {
	isNamed := o.hasKnownHeading(r)
	isNoHeading := func(field string) bool {
		isHeading := isNamed && isAmount(field) && !isNumber(field) && !isAsset(field)
		return isValue(field) && !isHeading
	}
	if len(r.fields) < 2 || slices.ContainsFunc(r.fields, isNoHeading) {
		return false
	}
	hasKnownName := slices.ContainsFunc(roles, func(use role) bool { return o.hasHeading(r, use) })
	hasDigits := strings.ContainsFunc(strings.Join(r.fields, ""), unicode.IsDigit)
	return hasKnownName || !hasDigits
}
