package recovery_test

import (
	"bytes"
	"encoding/binary"
	"encoding/json"
	"errors"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/posnet/posnet/hack/testing/hostile"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/recovery"
)

// The frozen file has a record that carries a block, a replaced record, and a newest one with an heir. Owners keep such
// files, and nodes store them: never change it.
const (
	frozenPath        = "testdata/posnet-recovery-1.json"
	frozenFingerprint = "7c53c093b93810cb4a9d75cac63304c68ae68b70778bffbb25ba5608e0693dce"
)

func frozenFile(t testing.TB) string {
	t.Helper()
	b, err := os.ReadFile(frozenPath)
	if err != nil {
		t.Fatal(err)
	}
	return string(b)
}

func frozenList(t testing.TB) *recovery.List {
	t.Helper()
	l, err := recovery.ReadFile(frozenPath)
	if err != nil {
		t.Fatal(err)
	}
	return l
}

// fileOfRecords is a compact file that states the right fingerprint, whatever its records are.
func fileOfRecords(t testing.TB, records ...chain.Recovery) []byte {
	t.Helper()
	b, err := json.Marshal(map[string]any{
		"format": recovery.Format, "fingerprint": records[len(records)-1].Fingerprint(), "records": records,
	})
	if err != nil {
		t.Fatal(err)
	}
	return b
}

func TestTheFrozenFileIsReadAndWrittenAsItEverWas(t *testing.T) {
	t.Parallel()
	l := frozenList(t)
	if got := l.Fingerprint().String(); got != frozenFingerprint || len(l.All()) != 3 || len(l.Path()) != 2 {
		t.Errorf("it has the fingerprint %s and %d records, of which %d are the path", got, len(l.All()), len(l.Path()))
	}
	if got := string(l.MarshalFile()); got != frozenFile(t) {
		t.Errorf("it is written as\n%s", got)
	}
}

func TestAFileIsTheSameWhateverSavedIt(t *testing.T) {
	t.Parallel()
	text := frozenFile(t)
	wide := func(order binary.AppendByteOrder) string {
		var b []byte
		for _, unit := range utf16.Encode([]rune("\ufeff" + text)) {
			b = order.AppendUint16(b, unit)
		}
		return string(b)
	}

	for name, saved := range map[string]string{
		"with a byte-order mark": "\ufeff" + text,
		"with CRLF":              strings.ReplaceAll(text, "\n", "\r\n"),
		"as UTF-16 LE":           wide(binary.LittleEndian),
		"as UTF-16 BE":           wide(binary.BigEndian),
		"with tabs":              strings.ReplaceAll(text, "  ", "\t"),
		"between empty lines":    "\n\n" + text + "\n\n",
		"in one line":            string(fileOfRecords(t, frozenList(t).Records()...)),
		"with escaped letters":   strings.ReplaceAll(text, "ü", `\u00fc`),
		"with upper-case keys":   strings.ReplaceAll(text, `"round"`, `"ROUND"`),
		"with a null":            strings.ReplaceAll(text, `"acceptLoss": true`, `"carried": null, "acceptLoss": true`),
	} {
		l, err := recovery.Parse([]byte(saved))
		if err != nil || l.Fingerprint().String() != frozenFingerprint || saved == text {
			t.Errorf("%s: the fingerprint is %s (%v)", name, l.Fingerprint(), err)
		}
	}
}

func TestADamagedFileIsRefusedWithItsCause(t *testing.T) {
	t.Parallel()
	text := frozenFile(t)
	with := func(old, changed string) string { return strings.Replace(text, old, changed, 1) }
	records := frozenList(t).Records()

	for name, c := range map[string]struct{ file, want string }{
		"nothing":                   {"", "not a recovery file"},
		"half of it":                {text[:len(text)/2], "damaged"},
		"the same twice":            {text + text, "damaged"},
		"Latin-1":                   {with("ü", "\xfc"), "not UTF-8"},
		"a genesis":                 {`{"chainId": "demo"}`, "not a recovery file"},
		"a later format":            {with(recovery.Format, "posnet-recovery-2"), `its format is "posnet-recovery-2"`},
		"too many bytes":            {text + strings.Repeat(" ", recovery.MaxFileBytes), "at most 8388608"},
		"no record":                 {`{"format": "posnet-recovery-1", "records": []}`, "no record"},
		"an unknown field":          {with(`"round"`, `"serial": 1, "round"`), `unknown field "serial"`},
		"a repeated field":          {with(`"round"`, `"round": 99, "round"`), "duplicate"},
		"a changed newest record":   {with("all is lost", "all is well"), "does not have the fingerprint"},
		"a changed earlier record":  {with("Zürich", "Basel"), "earlier recovery record"},
		"a changed replaced record": {with("stalled", "went on"), "replaced recovery record"},
		"a record twice":            {string(fileOfRecords(t, slices.Concat(records[:1], records)...)), "listed twice"},
	} {
		l, err := recovery.Parse([]byte(c.file))
		if l != nil || err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want an error with %q", name, err, c.want)
		}
	}
}

// Package chain tests the other rules of a record.
func TestAFileIsRefusedIfItsMembersAreNoSetOrAnHeirIsUnusable(t *testing.T) {
	t.Parallel()
	const survivors, heir = 0, 2
	var zero chain.PublicKey
	for name, c := range map[string]struct {
		record int
		change func(*chain.Recovery)
		want   string
	}{
		"no stake":         {survivors, func(r *chain.Recovery) { r.Members[0].Stake = 0 }, "stake 0"},
		"too much stake":   {survivors, func(r *chain.Recovery) { r.Members[0].Stake = chain.MaxSupply }, "largest supply"},
		"no reason":        {survivors, func(r *chain.Recovery) { r.Reason = "" }, "its reason"},
		"no consensus key": {heir, func(r *chain.Recovery) { r.Members[0].Keys.Consensus = zero }, "not usable"},
		"no VRF key":       {heir, func(r *chain.Recovery) { r.Members[0].Keys.VRF = zero }, "not usable"},
		"no peer key":      {heir, func(r *chain.Recovery) { r.Members[0].Keys.Peer = zero }, "not usable"},
		"no address": {heir, func(r *chain.Recovery) {
			r.Members[0].Address, r.Heirs[0].Address = chain.Address{1}, chain.Address{1} // a point of small order
		}, "not usable"},
	} {
		r := frozenList(t).Records()[c.record]
		r.Previous, r.Replaces = chain.Hash{}, nil
		c.change(&r)
		if _, err := recovery.Parse(fileOfRecords(t, r)); err == nil || !strings.Contains(err.Error(), c.want) {
			t.Errorf("%s: got %v, want an error with %q", name, err, c.want)
		}
	}
}

func TestAFileHasAtMost256Records(t *testing.T) {
	t.Parallel()
	records := frozenList(t).Records()[:1]
	for len(records) < 257 {
		r := records[len(records)-1]
		r.Previous, r.Carried = r.Fingerprint(), nil
		r.Height += 2
		r.EmptyUntil = r.Height
		records = append(records, r)
	}

	if _, err := recovery.Parse(fileOfRecords(t, records[:256]...)); err != nil {
		t.Error(err)
	}
	if _, err := recovery.Parse(fileOfRecords(t, records...)); err == nil || !strings.Contains(err.Error(), "at most 256") {
		t.Errorf("257 records give %v", err)
	}
}

// withStakers returns n consecutive records, each with an heir of 16,000 stakers.
func withStakers(t testing.TB, n int) []chain.Recovery {
	t.Helper()
	r := frozenList(t).Newest().Recovery
	r.Previous, r.Replaces, r.Heirs[0].Stakers = chain.Hash{}, nil, nil
	for i := range 16_000 {
		r.Heirs[0].Stakers = append(r.Heirs[0].Stakers, chain.Address{byte(i >> 8), byte(i)})
	}

	var records []chain.Recovery
	for range n {
		records = append(records, r)
		r.Previous = r.Fingerprint()
		r.Height++
	}
	return records
}

// A node stores the result of MarshalFile, which is indented, and must be able to read that at its next start.
func TestAListThatIsReadCanBeWrittenAndReadAgain(t *testing.T) {
	t.Parallel()
	l, err := recovery.Parse(fileOfRecords(t, withStakers(t, 1)...))
	if err != nil {
		t.Fatal(err)
	}
	if _, err := recovery.Parse(l.MarshalFile()); err != nil {
		t.Error(err)
	}

	if testing.Short() {
		return
	}
	compact := fileOfRecords(t, withStakers(t, 8)...)
	_, err = recovery.Parse(compact)
	if len(compact) > recovery.MaxFileBytes || err == nil || !strings.Contains(err.Error(), "at most 8388608") {
		t.Errorf("a file of %d bytes, which is too large when it is indented, gives %v", len(compact), err)
	}
}

func TestErrorsAboutAFileNameItsPath(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "recovery.json")
	if _, err := recovery.ReadFile(path); !errors.Is(err, fs.ErrNotExist) || !strings.Contains(err.Error(), path) {
		t.Errorf("a missing file gives %v", err)
	}
	if err := os.WriteFile(path, []byte("{}"), 0o600); err != nil {
		t.Fatal(err)
	}
	if _, err := recovery.ReadFile(path); err == nil || !strings.Contains(err.Error(), path) {
		t.Errorf("another kind of file gives %v", err)
	}
}

func fileReader(t testing.TB) hostile.Reader {
	t.Helper()
	records := frozenList(t).Records()
	heir := records[2]
	heir.Previous, heir.Replaces = chain.Hash{}, nil
	return hostile.Reader{
		Name: "recovery file", Spoil: hostile.SpoilJSON,
		Samples: [][]byte{fileOfRecords(t, records[0]), fileOfRecords(t, heir)},
		Read:    func(b []byte) (any, error) { return recovery.Parse(b) },
		Use: func(v any) {
			file := v.(*recovery.List).MarshalFile()
			if again, err := recovery.Parse(file); err != nil || !bytes.Equal(again.MarshalFile(), file) {
				panic("a list is another after it is written and read: " + string(file))
			}
		},
		// json.Decoder copies the text into a growing buffer, and a list may have 64 empty records.
		Factor: 12, Fixed: 64 << 10,
	}
}

func TestParseHoldsAgainstHostileInput(t *testing.T) { // measures memory: not in parallel
	r := fileReader(t)
	r.Check(t)
}

func FuzzParse(f *testing.F) {
	r := fileReader(f)
	f.Add([]byte(frozenFile(f)))
	hostile.FuzzAll(f, []hostile.Reader{r})
}
