//go:build unix

package conformance

import (
	"bytes"
	"encoding/hex"
	"io/fs"
	"maps"
	"os"
	"path/filepath"
	"slices"

	"github.com/posnet/posnet/node/chain"
)

var outboxScenarios = []scenario{
	{"a kill between storing and sending", commandLine, func(s *scene) {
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

	{"a library writes nothing into its outbox", libraries, func(s *scene) {
		ordinary, nameless := s.order("order-1"), s.order("order-2")
		s.stored(ordinary, expiredAlready)
		s.storedTicket(nameless, expiredAlready)
		before := s.outboxFiles()

		c := s.caller()
		s.expectAll(paid, c.pay(ordinary), c.pay(nameless), c.pay(s.order("order-3")), c.payDeal(s.wages(2)))
		s.expect(c.cancelTicket("order-4"), cancelled)
		if after := s.outboxFiles(); !maps.EqualFunc(before, after, bytes.Equal) {
			s.t.Errorf("the outbox has changed: it has the files %v", slices.Sorted(maps.Keys(after)))
		}
	}},

	{"a record with the name's tag decides before the outbox", allClients, func(s *scene) {
		ordinary, nameless, mistake := s.order("order-1"), s.order("order-2"), s.order("mistake")
		s.stored(ordinary)
		s.storedTicket(nameless.larger())
		s.storedTicket(mistake)
		ids := []chain.Hash{s.byHand(s.ticketTransfer(ordinary)), s.byHand(s.ticketTransfer(nameless))}
		s.cancelByHand(mistake.name)

		c := s.caller()
		s.expectPaidWith(c.pay(ordinary), ids[0])
		s.expectPaidWith(c.pay(nameless), ids[1])
		s.expect(c.pay(mistake), cancelled)
		s.expectNothingSent()
	}},

	{"a record with the name's tag decides before a damaged outbox", allClients, func(s *scene) {
		o := s.order("order-1")
		s.storedTicket(o)
		id := s.byHand(s.ticketTransfer(o))
		s.damageOutbox(overwritten)
		s.expectPaidWith(s.caller().pay(o), id)
	}},

	{"a connection that knows the chain still reads its outbox", libraries, func(s *scene) {
		c := s.caller()
		s.payFirst(c.pay)

		o := s.equalOrder("order-1") // no invoice protects it
		id := s.byHand(s.stored(o))
		s.expectPaidWith(c.pay(o), id)
	}},

	{"an overwritten outbox makes the outcome unknown", allClients, damagedBy(overwritten)},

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

func overwritten(content []byte) []byte { return bytes.Repeat([]byte("?"), len(content)) }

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
