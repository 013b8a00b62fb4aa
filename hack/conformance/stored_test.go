//go:build unix

package conformance

import (
	"encoding/hex"
	"encoding/json"
	"os"
	"path/filepath"
	"strconv"
	"time"

	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/node/chain"
)

// Outboxes hold payments that no client begins: ordinary nonces from releases up to 0.10.0, and nameless tickets from those up to
// 0.11.0. This file writes them in each client's format, for names of lower-case letters, digits and hyphens. Each client's
// fixtures have real ones.

// stored leaves an order in the outbox with nonce 1, unless a change says otherwise. No node has the transaction, but the audit
// delivers it.
func (s *scene) stored(o order, changes ...func(*chain.Tx)) chain.Tx {
	s.t.Helper()
	tx := s.signedEarlier(o, changes...)
	s.left = append(s.left, tx)
	s.journal.note("stored as %q: %.10s (nonce %d, fee %d)", o.name, tx.Tx.ID(), tx.Tx.Nonce, tx.Tx.Fee)

	isOrdinary := !chain.IsTicket(tx.Tx.Nonce)
	index := "posnet-tx-" + tx.Tx.ID().String()[:32]
	switch s.client.name {
	case "cli":
		if isOrdinary {
			s.storeEntry(o.name, tx, "signed")
		} else {
			s.storeTicketRecord(o.name, tx)
		}
	case "go":
		s.storeFile(o.name, chain.Encode(tx))
		if isOrdinary {
			s.storeFile(index, chain.Encode(tx))
		}
	case "typescript":
		request := submissionOf(tx)
		s.storeFile(o.name+".json", s.marshal(request))
		if isOrdinary {
			request["name"] = o.name
			s.storeFile(index+".json", s.marshal(request))
		}
	case "python":
		args := []string{"-c", insertRow, filepath.Join(s.outbox, "posnet.db"), o.name, string(s.marshal(submissionOf(tx)))}
		if isOrdinary {
			args = append(args, tx.Tx.ID().String())
		}
		s.must(process.Run(s.client.command[0], args...))
	}
	return tx.Tx
}

// storedTicket is stored for a nameless transaction with the ticket of the order's name.
func (s *scene) storedTicket(o order, changes ...func(*chain.Tx)) chain.Tx {
	s.t.Helper()
	return s.stored(o, append(changes, withNonce(s.namelessTransfer(o).Nonce))...)
}

// storedRefusal is stored for a transaction of the command line that no node has accepted.
func (s *scene) storedRefusal(o order, changes ...func(*chain.Tx)) {
	s.storeEntry(o.name, s.signedEarlier(o, changes...), "refused")
}

func (s *scene) signedEarlier(o order, changes ...func(*chain.Tx)) *chain.SignedTx {
	tx := s.transfer(1, o)
	tx.ValidUntil = uint64(time.Now().Add(48 * time.Hour).UnixMilli())
	for _, change := range changes {
		change(&tx)
	}
	if !chain.IsTicket(tx.Nonce) {
		s.names.noteOrdinary(o.name)
	}
	return sign(s.payer, s.genesis, tx)
}

func withNonce(nonce uint64) func(*chain.Tx) { return func(tx *chain.Tx) { tx.Nonce = nonce } }

func withFee(fee uint64) func(*chain.Tx) { return func(tx *chain.Tx) { tx.Fee = fee } }

func withoutExpiry(tx *chain.Tx) { tx.ValidUntil = 0 }

func expiredAlready(tx *chain.Tx) { tx.ValidUntil = uint64(time.Now().Add(-time.Hour).UnixMilli()) }

func (s *scene) storeEntry(name string, tx *chain.SignedTx, state string) {
	s.must(os.MkdirAll(filepath.Join(s.outbox, "done"), 0o700))
	file := chain.Sum(append(s.genesis[:], name...)).String() + ".json"
	s.storeFile(file, s.marshal(object{
		"name": name, "state": state, "id": tx.Tx.ID(), "genesisHash": s.genesis,
		"transaction": hex.EncodeToString(chain.Encode(tx)), "refusalCertain": true,
	}))
}

func (s *scene) storeTicketRecord(name string, tx *chain.SignedTx) {
	s.must(os.MkdirAll(filepath.Join(s.outbox, "tickets"), 0o700))
	from := tx.Tx.From
	file := chain.Sum(s.genesis[:], from[:], []byte(name)).String() + ".json"
	s.storeFile(filepath.Join("tickets", file), s.marshal(object{
		"name": name, "genesisHash": s.genesis, "account": from, "from": from, "nonce": tx.Tx.Nonce,
		"state": "signed", "transaction": hex.EncodeToString(chain.Encode(tx)), "signedHere": true, "awaited": true,
	}))
}

func (s *scene) storeFile(name string, content []byte) {
	s.must(os.WriteFile(filepath.Join(s.outbox, name), content, 0o600))
}

func (s *scene) marshal(value object) []byte {
	text, err := json.Marshal(value)
	s.must(err)
	return text
}

// submissionOf is the JSON form in which a transfer is submitted.
func submissionOf(signed *chain.SignedTx) object {
	tx := signed.Tx
	return object{"signature": signed.Signature, "tx": object{
		"kind": tx.Kind, "from": tx.From, "nonce": tx.Nonce, "validUntil": tx.ValidUntil, "to": tx.To, "memo": string(tx.Memo),
		"fee": strconv.FormatUint(tx.Fee, 10), "amount": strconv.FormatUint(tx.Amount, 10),
	}}
}

const insertRow = `
import sqlite3, sys

path, name, signed, *ids = sys.argv[1:]
with sqlite3.connect(path) as db:
    db.execute("CREATE TABLE IF NOT EXISTS outbox (name TEXT PRIMARY KEY, signed TEXT)")
    db.execute("CREATE TABLE IF NOT EXISTS received (id TEXT PRIMARY KEY, memo TEXT, amount TEXT)")
    db.execute("CREATE TABLE IF NOT EXISTS position (account TEXT PRIMARY KEY, cursor TEXT)")
    db.execute("INSERT INTO outbox VALUES (?, ?)", [name, signed])
    for tx_id in ids:
        db.execute("CREATE TABLE IF NOT EXISTS outbox_index (id TEXT PRIMARY KEY, name TEXT NOT NULL)")
        db.execute("INSERT INTO outbox_index VALUES (?, ?)", [tx_id, name])
`
