//go:build unix

package conformance

import (
	"bytes"
	"encoding/hex"
	"io/fs"
	"os"
	"path/filepath"
	"slices"
)

var outboxScenarios = []scenario{
	{"a kill between storing and sending", allClients, func(s *scene) {
		o := s.order("order-1")
		stored := s.interrupted(o, reset)
		if told := s.expect(s.caller().pay(o), paid); told.TxID != stored.ID().String() {
			s.t.Errorf("%s has paid, and not the stored transaction %s", told.TxID, stored.ID())
		}
	}},

	{"a kill between sending and the answer", allClients, func(s *scene) {
		o := s.order("order-1")
		s.byHand(s.interrupted(o, s.honest))
		s.expect(s.caller().pay(o), paid)
	}},

	{"an overwritten outbox makes the outcome unknown", allClients, damagedBy(func(content []byte) []byte {
		return bytes.Repeat([]byte("?"), len(content))
	})},

	// An empty SQLite file is a valid, empty database.
	{"an emptied entry makes the outcome unknown", []string{"cli", "go", "typescript"}, damagedBy(func([]byte) []byte {
		return nil
	})},

	{"a stored transaction with a wrong signature makes the outcome unknown", allClients, func(s *scene) {
		o := s.order("order-1")
		s.byHand(s.stored(o))

		right := s.left[0].Signature[:]
		wrong := slices.Clone(right)
		wrong[0]++
		s.damageOutbox(func(content []byte) []byte {
			content = bytes.ReplaceAll(content, right, wrong)
			return bytes.ReplaceAll(content, hex.AppendEncode(nil, right), hex.AppendEncode(nil, wrong))
		})
		s.expect(s.caller().pay(o), unknown)
	}},
}

// damagedBy damages the outbox of a final payment whose name the chain does not know.
func damagedBy(damage func([]byte) []byte) func(*scene) {
	return func(s *scene) {
		o := s.order("order-1")
		s.byHand(s.stored(o))
		s.damageOutbox(damage)
		s.expect(s.caller().pay(o), unknown)
	}
}

// outboxFiles returns the contents of the outbox by path.
func (s *scene) outboxFiles() map[string][]byte {
	files := map[string][]byte{}
	s.must(filepath.WalkDir(s.outbox, func(path string, entry fs.DirEntry, err error) error {
		if err == nil && entry.Type().IsRegular() {
			files[path], err = os.ReadFile(path)
		}
		return err
	}))
	return files
}

func (s *scene) damageOutbox(damage func([]byte) []byte) {
	s.t.Helper()
	changed := false
	for path, content := range s.outboxFiles() {
		damaged := damage(content)
		changed = changed || !bytes.Equal(damaged, content)
		s.must(os.WriteFile(path, damaged, 0o600))
	}
	if !changed {
		s.t.Fatal("the outbox does not have the transaction")
	}
}
