package outbox

import (
	"bytes"
	"os"
	"path/filepath"
	"testing"

	"github.com/posnet/posnet/node/settlement"
)

// released is a copy of an outbox that 5c456ac8 wrote. 4ce9d12 has the same format.
func released(t testing.TB) *Box {
	t.Helper()
	dir := t.TempDir()
	if err := os.CopyFS(dir, os.DirFS("testdata/5c456ac8")); err != nil {
		t.Fatal(err)
	}
	return &Box{dir}
}

func TestAReleasedOutboxOpens(t *testing.T) {
	t.Parallel()
	box := released(t)
	all, err := box.All()
	if err != nil || len(all) != 5 {
		t.Fatalf("%d entries, %v", len(all), err)
	}

	for _, name := range []string{"final", "refused", "sent", "cancelling"} { // each is named after its state
		e, err := box.Find(all[0].Genesis, name)
		if err != nil || e == nil || string(e.State) != name {
			t.Errorf("%s: %+v, %v", name, e, err)
		}
	}
}

func TestADamagedEntryIsAnErrorAndHidesNoOther(t *testing.T) {
	t.Parallel()
	replace := func(old, with string) func([]byte) []byte {
		return func(text []byte) []byte { return bytes.Replace(text, []byte(old), []byte(with), 1) }
	}
	for name, damage := range map[string]func([]byte) []byte{
		"empty":           func([]byte) []byte { return nil },
		"cut":             func(text []byte) []byte { return text[:len(text)/2] },
		"above the limit": func(text []byte) []byte { return append(text, bytes.Repeat([]byte(" "), maxEntryBytes)...) },
		"an empty object": func([]byte) []byte { return []byte("{}") },
		"null":            func([]byte) []byte { return []byte("null") },
		"another state":   replace(`"state": "sent"`, `"state": "snet"`),
		"another name":    replace(`"name": "sent"`, `"name": "other"`),
		"another amount":  replace("1a001e8480", "1a001e8481"),
	} {
		box := released(t)
		all, _ := box.All()
		path := filepath.Join(box.dir, fileOfName(all[0].Genesis, "sent"))
		text, _ := os.ReadFile(path)
		if err := os.WriteFile(path, damage(text), 0o600); err != nil {
			t.Fatal(err)
		}

		if e, err := box.Find(all[0].Genesis, "sent"); err == nil {
			t.Errorf("%s: found %+v", name, e)
		}
		if others, err := box.All(); err == nil || len(others) != 4 {
			t.Errorf("%s: %d other entries, %v", name, len(others), err)
		}
	}
}

func TestAnEntryIsInOnePlaceWhateverItsState(t *testing.T) {
	t.Parallel()
	box := released(t)
	all, _ := box.All()
	e, _ := box.Find(all[0].Genesis, "final")
	for _, e.State = range []settlement.State{settlement.Sent, settlement.Cancelled} {
		if err := box.Put(e); err != nil {
			t.Fatal(err)
		}
		now, _ := box.All()
		if found, _ := box.Current(e); len(now) != len(all) || found.State != e.State {
			t.Errorf("%s: %d entries, and it is %s", e.State, len(now), found.State)
		}
	}
}

func FuzzEntry(f *testing.F) {
	files, _ := filepath.Glob("testdata/5c456ac8/*.json")
	for _, path := range files {
		text, _ := os.ReadFile(path)
		f.Add(filepath.Base(path), text)
	}
	f.Fuzz(func(t *testing.T, file string, text []byte) {
		if e, err := parse(file, text); err == nil && (e.Tx().ID() != e.ID || !e.State.Valid()) {
			t.Errorf("accepted %+v", e)
		}
	})
}
