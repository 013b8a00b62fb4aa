package api

import (
	"encoding/hex"
	"encoding/json"
	"fmt"
	"strconv"
	"strings"
	"time"

	"github.com/posnet/posnet/node/chain"
)

// MaxValidators is how many validators one answer lists. All members of the set are among them.
const MaxValidators = 4096

// Units is an amount in base units, of which [chain.UnitsPerPOS] are 1 POS. In JSON it is a string of decimal digits:
// a number would lose digits above 2^53 in a browser.
type Units uint64

// String is the JSON form without its quotes.
func (u Units) String() string { return strconv.FormatUint(uint64(u), 10) }

// MarshalJSON writes a string of digits.
func (u Units) MarshalJSON() ([]byte, error) { return []byte(`"` + u.String() + `"`), nil }

// UnmarshalJSON reads a string of digits without sign, point or leading zero.
func (u *Units) UnmarshalJSON(b []byte) error {
	var s string
	if err := json.Unmarshal(b, &s); err != nil {
		return &ValueError{fmt.Sprintf(`%s is not an amount: write base units as a JSON string of digits; 1.5 POS is "1500000"`, clip(string(b)))}
	}
	if v, err := strconv.ParseUint(s, 10, 64); err == nil && Units(v).String() == s {
		*u = Units(v)
		return nil
	}
	if units, err := chain.ParsePOS(s); err == nil {
		return &ValueError{fmt.Sprintf(`%q is not an amount in base units; %s POS is "%d"`, s, s, units)}
	}
	return &ValueError{fmt.Sprintf(`%q is not an amount: write base units as a string of digits, at most %d`, clip(s), chain.MaxSupply)}
}

// SignedUnits is an amount in base units that may be negative. In JSON it is a string, as [Units] is.
type SignedUnits int64

// String is the JSON form without its quotes.
func (u SignedUnits) String() string { return strconv.FormatInt(int64(u), 10) }

// MarshalText writes digits, after a minus sign if the amount is negative.
func (u SignedUnits) MarshalText() ([]byte, error) { return strconv.AppendInt(nil, int64(u), 10), nil }

// UnmarshalText reads exactly what MarshalText writes.
func (u *SignedUnits) UnmarshalText(b []byte) error {
	v, err := strconv.ParseInt(string(b), 10, 64)
	if err != nil || SignedUnits(v).String() != string(b) {
		return &ValueError{fmt.Sprintf(`%q is not an amount in base units, such as "-1500000"`, clip(string(b)))}
	}
	*u = SignedUnits(v)
	return nil
}

// Bytes is hexadecimal in JSON.
type Bytes []byte

// MarshalText writes lower-case hexadecimal.
func (h Bytes) MarshalText() ([]byte, error) { return []byte(hex.EncodeToString(h)), nil }

// UnmarshalText reads hexadecimal.
func (h *Bytes) UnmarshalText(b []byte) error {
	out := make([]byte, hex.DecodedLen(len(b)))
	if _, err := hex.Decode(out, b); err != nil {
		return fmt.Errorf("%q is not hexadecimal: %w", clip(string(b)), err)
	}
	*h = out
	return nil
}

// Timestamp is a time in UTC with exactly milliseconds.
type Timestamp struct{ time.Time }

const timestampLayout = "2006-01-02T15:04:05.000Z"

// TimeOf converts a time.
func TimeOf(t time.Time) Timestamp { return Timestamp{t.UTC().Truncate(time.Millisecond)} }

// TimeOfMillis is a block's time, Unix milliseconds.
func TimeOfMillis(ms uint64) Timestamp { return TimeOf(time.UnixMilli(int64(ms))) }

// String is the JSON form without its quotes.
func (t Timestamp) String() string { return t.UTC().Format(timestampLayout) }

// MarshalJSON writes RFC 3339 with three decimals.
func (t Timestamp) MarshalJSON() ([]byte, error) { return []byte(`"` + t.String() + `"`), nil }

// UnmarshalJSON reads any RFC 3339 time.
func (t *Timestamp) UnmarshalJSON(b []byte) error { return t.Time.UnmarshalJSON(b) }

// ValueError describes a wrong JSON value to its sender.
type ValueError struct{ Message string }

// Error is the message.
func (e *ValueError) Error() string { return e.Message }

// clip bounds client input that is quoted in an error message.
func clip(s string) string {
	const most = 80
	if len(s) > most {
		s = strings.ToValidUTF8(s[:most], "") + "…"
	}
	return s
}

// namedNonces is how many missing nonces a message lists.
const namedNonces = 5

// WaitsFor describes what a pending transaction waits for, given its [Transaction].MissingNonces; "" when that is only the next block.
func WaitsFor(missing []uint64) string {
	if len(missing) == 0 {
		return ""
	}
	var names []string
	for _, n := range missing[:min(len(missing), namedNonces)] {
		names = append(names, strconv.FormatUint(n, 10))
	}
	text := strings.Join(names, ", ")
	if more := len(missing) - len(names); more > 0 {
		text += fmt.Sprintf(" and %d more", more)
	}
	return "it waits for transactions of the same account that are missing, with nonce " + text + ": send them first"
}
