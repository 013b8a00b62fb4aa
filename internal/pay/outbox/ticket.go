package outbox

import (
	"encoding/hex"
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/settlement"
	"github.com/posnet/posnet/pkg/files/textfile"
)

// tickets is the directory of the [Ticket] files. Releases without tickets do not read it.
const tickets = "tickets"

// Ticket records that an account has signed for a name with a ticket. The chain pays such a name once without this
// record. The record keeps the name from moving to another nonce, and lets 'posnet tx resume' find the transaction.
type Ticket struct {
	Name    string        `json:"name"`
	Genesis chain.Hash    `json:"genesisHash"`
	Account chain.Address `json:"account"` // whose name it is
	// InRun means that Name is that of a deal of a run with the field name, such as may#1. A single payment may have the
	// same name and ticket, and has a record of its own.
	InRun bool `json:"inRun,omitempty"`
	// From and Nonce are those of the transaction. From is not Account if the record is KeyOnly, or if it keeps the
	// approval of another account's transaction under a name of the approver.
	From  chain.Address `json:"from"`
	Nonce uint64        `json:"nonce"`

	// State and Transaction are empty while the transaction is only in a file.
	State settlement.State `json:"state,omitempty"`
	// Transaction is the signed encoding that was sent last, in hexadecimal.
	Transaction string `json:"transaction,omitempty"`
	// Height is that of the block that has used the ticket. Releases up to 0.5.0 do not record it.
	Height uint64 `json:"height,omitempty"`
	// Losses are those that the chain had when a node last reported the ticket.
	Losses api.Losses `json:"losses,omitempty"`
	// Request is what was asked for, if the transaction does not show it.
	Request string `json:"request,omitempty"`
	// SignedHere means that the transaction was signed with this outbox, so that an empty Request is meaningful too.
	SignedHere bool `json:"signedHere,omitempty"`
	// Awaited means that the command that sent the transaction waits for its outcome, or has reported it as unknown.
	// [Box.TicketsToSweep] skips such a record, so that its outcome is still reported.
	Awaited bool `json:"awaited,omitempty"`
	// Files were signed for the name while its ticket was unused, oldest first. Release 0.4.0 does not record them.
	Files []ApprovalFile `json:"files,omitempty"`
	// Expired means that all files have expired, and that this was reported.
	Expired bool `json:"expired,omitempty"`

	// KeyOnly means that the record only points to that of From, which describes the payment. Account is the key that
	// signed for From. Releases up to 0.10.0 also stored such records with a zero Account, which nothing needs.
	KeyOnly bool `json:"keyOnly,omitempty"`
}

// Signed returns the transaction that was sent last, or nil.
func (t *Ticket) Signed() *chain.SignedTx {
	raw, _ := hex.DecodeString(t.Transaction) // parseTicket has checked both
	signed, _ := chain.DecodeTx(raw)
	return signed
}

// SetSigned replaces the transaction that was sent last.
func (t *Ticket) SetSigned(signed *chain.SignedTx) {
	t.Transaction = hex.EncodeToString(chain.Encode(signed))
}

// MayHaveHappened reports whether it would be wrong to call the payment refused.
func (t *Ticket) MayHaveHappened() bool { return t.State != "" && t.State.MayHaveHappened() }

// isSent reports whether a node may have accepted the transaction, and its outcome is unknown.
func (t *Ticket) isSent() bool { return t.State.Open() && t.State != settlement.Refused }

// unfinished reports whether 'posnet tx resume' must report the name. A refusal has been reported already.
func (t *Ticket) unfinished() bool { return t.isSent() || len(t.Files) > 0 }

// unawaited reports whether the command that sent the transaction has ended without asking for its outcome.
func (t *Ticket) unawaited() bool { return t.isSent() && !t.Awaited }

func (t *Ticket) key() chain.Hash {
	key := keyOfName(t.Genesis, string(t.Account[:])+t.Name)
	if t.InRun {
		return chain.Sum(key[:])
	}
	return key
}

func (t *Ticket) file() string { return fileOfKey(t.key()) }

// FindTicket returns the record of an account's name on a chain, or nil. It is not [Ticket.InRun].
func (b *Box) FindTicket(genesis chain.Hash, account chain.Address, name string) (*Ticket, error) {
	return b.CurrentTicket(&Ticket{Name: name, Genesis: genesis, Account: account})
}

// CurrentTicket returns what is stored in place of a record, or nil.
func (b *Box) CurrentTicket(t *Ticket) (*Ticket, error) { return b.readTicket(t.file()) }

// Tickets returns the records of all chains, except those that are KeyOnly. It reads and verifies every file. The error
// lists those that cannot be read; the other records are returned with it.
func (b *Box) Tickets() ([]*Ticket, error) {
	all, unreadable := readAll(filepath.Join(b.dir, tickets), b.readTicket)
	return slices.DeleteFunc(all, func(t *Ticket) bool { return t.KeyOnly }), unreadable
}

// PutTicket writes records, which are durable afterwards. A crash leaves each of them old or new. The caller holds
// [Box.Lock].
func (b *Box) PutTicket(records ...*Ticket) error {
	index := b.loadIndex()
	wasComplete := b.isComplete(index)
	files := map[string]any{}
	for _, t := range records {
		files[t.file()] = t
		index.update(t)
	}
	if err := b.writeBelow(tickets, files); err != nil {
		return err
	}

	index.Modified = 0
	if wasComplete {
		index.Modified = b.stableModTime()
	}
	b.saveIndex(index)
	return nil
}

func (b *Box) readTicket(file string) (*Ticket, error) { return b.loadTicket(file, parseTicket) }

// loadTicket returns nil where there is no file.
func (b *Box) loadTicket(file string, parse func(file string, text []byte) (*Ticket, error)) (*Ticket, error) {
	path := filepath.Join(b.dir, tickets, file)
	text, err := textfile.ReadBytes(path, maxEntryBytes)
	if isNotExist(err) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}

	t, err := parse(file, text)
	if err != nil {
		return nil, fmt.Errorf("%s is damaged (%w): move it away, and repeat the payment's command", path, err)
	}
	return t, nil
}

// parseTicketUnverified is [parseTicket] without the transactions, whose signatures take most of the time.
func parseTicketUnverified(file string, text []byte) (*Ticket, error) {
	t := new(Ticket)
	if err := json.Unmarshal(text, t); err != nil {
		return nil, err
	}
	if t.file() != file {
		return nil, errors.New("its name is not that of its content")
	}
	hasTransaction := t.State != "" || t.Transaction != ""
	if hasTransaction && !t.State.Valid() {
		return nil, fmt.Errorf("%q is not a state", t.State)
	}
	return t, nil
}

// parseTicket reads the content of a file, and checks that its parts agree.
func parseTicket(file string, text []byte) (*Ticket, error) {
	t, err := parseTicketUnverified(file, text)
	if err != nil {
		return nil, err
	}
	for _, f := range t.Files {
		if _, err := f.decode(); err != nil {
			return nil, fmt.Errorf("the transaction of %s: %w", f.Path, err)
		}
	}
	if t.State == "" {
		return t, nil
	}

	raw, err := hex.DecodeString(t.Transaction)
	if err != nil {
		return nil, err
	}
	tx, err := settlement.Verify(t.Genesis, raw)
	if err != nil {
		return nil, err
	}
	if tx.From != t.From || tx.Nonce != t.Nonce {
		return nil, errors.New("its transaction has another sender or nonce")
	}
	return t, nil
}
