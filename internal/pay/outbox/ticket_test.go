package outbox

import (
	"bytes"
	"maps"
	"os"
	"path/filepath"
	"testing"

	"github.com/posnet/posnet/node/settlement"
)

const ticketFixtures = "testdata/version3/tickets/*.json"

func TestStoredTicketsOpen(t *testing.T) {
	t.Parallel()
	box := &Box{"testdata/version3"}
	all, err := box.Tickets()
	if err != nil || len(all) != 4 {
		t.Fatalf("got %d records, %v; want 4", len(all), err)
	}

	got := map[string]settlement.State{}
	for _, record := range all {
		got[record.Name] = record.State
		if record.Name != "joint" {
			continue
		}
		ofKey, err := box.FindTicket(record.Genesis, record.Signed().Approvals[0].Key, record.Name)
		if err != nil || ofKey == nil || !ofKey.KeyOnly {
			t.Errorf("got %+v, %v; want the record of the signing key", ofKey, err)
		}
	}

	want := map[string]settlement.State{"final": settlement.Final, "joint": settlement.Final, "sent": settlement.Sent, "file": ""}
	if !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}

func TestADamagedTicketIsAnError(t *testing.T) {
	t.Parallel()
	files, _ := filepath.Glob(ticketFixtures)
	for _, path := range files {
		text, _ := os.ReadFile(path)
		for _, field := range []string{`"name": "`, `"state": "`, `"transaction": "`} {
			damaged := bytes.Replace(text, []byte(field), []byte(field+"00"), 1)
			_, err := parseTicket(filepath.Base(path), damaged)
			if err == nil && !bytes.Equal(damaged, text) {
				t.Errorf("accepted %s", damaged)
			}
		}
	}
}

func FuzzTicket(f *testing.F) {
	files, _ := filepath.Glob("testdata/*/tickets/*.json")
	for _, path := range files {
		text, _ := os.ReadFile(path)
		f.Add(filepath.Base(path), text)
	}
	f.Fuzz(func(t *testing.T, file string, text []byte) {
		record, err := parseTicket(file, text)
		if err == nil && record.State != "" && record.Signed().Tx.Nonce != record.Nonce {
			t.Errorf("accepted %+v", record)
		}
	})
}
