package chain

import (
	"fmt"
	"strconv"
	"strings"

	"github.com/posnet/posnet/pkg/files/textfile"
)

const (
	// MaxDecimals caps the decimals of an asset.
	MaxDecimals = 12
	// POSDecimals are the decimals of POS.
	POSDecimals = 6
)

// Issue is the payload of an issue: the permanent properties of an asset. The transaction's memo describes it.
type Issue struct {
	Name     string  // see [CheckAssetName]
	Decimals uint64  // one whole unit is 10^Decimals base units
	Limit    uint64  // the most base units that can be outstanding, 1 to MaxSupply
	Control  Control // what the issuer can do to holdings
}

// encodedIssue is an [Issue] with its name as a byte string.
type encodedIssue struct {
	_        struct{} `cbor:",toarray"`
	Name     []byte
	Decimals uint64
	Limit    uint64
	Control  Control
}

// IssuePayload is the payload of an issue. It does not validate: see [Issue.Check].
func IssuePayload(i Issue) []byte {
	return Encode(&encodedIssue{Name: []byte(i.Name), Decimals: i.Decimals, Limit: i.Limit, Control: i.Control})
}

// Issue reads and checks the payload of an issue.
func (t *Tx) Issue() (Issue, error) {
	var e encodedIssue
	if err := Decode(t.Payload, &e, maxPayloadBytes); err != nil {
		return Issue{}, t.badPayload(err)
	}

	issue := Issue{Name: string(e.Name), Decimals: e.Decimals, Limit: e.Limit, Control: e.Control}
	if err := issue.Check(); err != nil {
		return Issue{}, err
	}
	return issue, nil
}

// Check refuses an asset that cannot be issued.
func (i Issue) Check() error {
	switch {
	case i.Decimals > MaxDecimals:
		return fmt.Errorf("decimals is %d: an asset has at most %d", i.Decimals, MaxDecimals)
	case i.Limit == 0 || i.Limit > MaxSupply:
		return fmt.Errorf("limit is %d: it must be from 1 to %d base units", i.Limit, MaxSupply)
	case i.Control > ControlAllowlist:
		return fmt.Errorf("control is %d: it must be 0, 1 or 2", uint64(i.Control))
	}
	return CheckAssetName(i.Name)
}

// FormatAmount writes base units of an asset without trailing zeros, like [FormatPOS]: 150 with 2 decimals is "1.5".
func FormatAmount(units, decimals uint64) string {
	text := FormatAmountFixed(units, decimals)
	if decimals == 0 {
		return text
	}
	return strings.TrimSuffix(strings.TrimRight(text, "0"), ".")
}

// FormatSignedAmount is [FormatAmount] for an amount that may be negative, such as that of an entry: -150 with 2
// decimals is "-1.5".
func FormatSignedAmount(units int64, decimals uint64) string {
	if units < 0 {
		return "-" + FormatAmount(-uint64(units), decimals)
	}
	return FormatAmount(uint64(units), decimals)
}

// FormatAmountFixed writes base units of an asset with all its decimals, at most MaxDecimals: 150 with 2 decimals is "1.50".
func FormatAmountFixed(units, decimals uint64) string {
	places := int(min(decimals, MaxDecimals))
	digits := fmt.Sprintf("%0*d", places+1, units)
	if places == 0 {
		return digits
	}

	point := len(digits) - places
	return digits[:point] + "." + digits[point:]
}

// ParseAmount reads a non-negative decimal number into base units of an asset: "1.5" with 2 decimals is 150. It accepts digits and one
// point between them, and never rounds. White space around it is ignored. So are zeros beyond the asset's decimals, as in
// "12.5000", unless the point could separate thousands, as in "12.500".
func ParseAmount(s string, decimals uint64) (uint64, error) {
	if decimals > MaxDecimals {
		return 0, fmt.Errorf("an asset has at most %d decimals, not %d", MaxDecimals, decimals)
	}

	s = strings.TrimSpace(s)
	whole, fraction, hasPoint := strings.Cut(s, ".")
	onlyDigits := strings.Trim(whole+fraction, "0123456789") == ""
	significant := strings.TrimRight(fraction, "0")
	mayBeThousands := len(fraction) == 3 && len(whole) <= 3 && !strings.HasPrefix(whole, "0")
	switch {
	case len(s) > maxTextBytes || !onlyDigits || whole == "" || (hasPoint && fraction == ""):
		return 0, amountErrorf("%s is not an amount: write digits with at most one point, such as 25 or 0.5", textfile.Quote(s))
	case significant != "" && decimals == 0:
		return 0, amountErrorf("%s is not an amount of this asset, which has no decimals", textfile.Quote(s))
	case len(significant) > int(decimals):
		return 0, amountErrorf("%s is not an amount of this asset: write at most %d decimals", textfile.Quote(s), decimals)
	case mayBeThousands && len(fraction) > int(decimals):
		return 0, amountErrorf("%s is not an amount of this asset: write %s for thousands, or else at most %d decimals",
			textfile.Quote(s), whole+fraction, decimals)
	}

	units, err := strconv.ParseUint(whole+significant+strings.Repeat("0", int(decimals)-len(significant)), 10, 64)
	if err != nil || units > MaxSupply {
		return 0, amountErrorf("%s is not an amount: more than the largest supply of %s",
			textfile.Quote(s), FormatAmount(MaxSupply, decimals))
	}
	return units, nil
}
