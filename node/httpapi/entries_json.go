package httpapi

import (
	"encoding/hex"
	"encoding/json"
	"strconv"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// usualEntryBytes is a little more than the JSON of a transfer's entry with a short memo.
const usualEntryBytes = 512

// encodeEntryPage returns what json.Marshal returns, several times faster. A node that is followed encodes three entries
// for each transfer, and needs its CPU for consensus. Most of the gain comes from formatting each address only once.
func encodeEntryPage(page *api.EntryPage) []byte {
	e := entryEncoder{
		out:       make([]byte, 0, (len(page.Entries)+1)*usualEntryBytes),
		addresses: map[chain.Address]string{},
	}

	e.hex(`{"blockHash":`, page.BlockHash[:])
	e.raw(`,"entries":[`)
	for i := range page.Entries {
		if i > 0 {
			e.raw(",")
		}
		e.entry(&page.Entries[i])
	}
	e.number(`],"firstHeight":`, page.FirstHeight)
	e.number(`,"height":`, page.Height)
	e.raw(`,"more":` + strconv.FormatBool(page.More))
	if page.Next != "" {
		e.text(`,"next":`, page.Next)
	}
	e.raw("}")
	return e.out
}

// entryEncoder appends JSON. Each method for a value takes the text that precedes it.
type entryEncoder struct {
	out       []byte
	addresses map[chain.Address]string

	lastTime     api.Timestamp
	lastTimeText string
}

func (e *entryEncoder) entry(entry *api.Entry) {
	e.address(`{"account":`, entry.Account)
	e.text(`,"amount":`, entry.Amount.String())
	if len(entry.ApprovedBy) > 0 {
		e.address(`,"approvedBy":[`, entry.ApprovedBy[0])
		for _, key := range entry.ApprovedBy[1:] {
			e.address(",", key)
		}
		e.raw("]")
	}
	e.text(`,"asset":`, entry.Asset)
	if entry.Counterparty != nil {
		e.address(`,"counterparty":`, *entry.Counterparty)
	}

	e.number(`,"height":`, entry.Height)
	e.text(`,"id":`, entry.ID)
	e.text(`,"kind":`, entry.Kind)
	e.text(`,"memo":`, entry.Memo)
	if len(entry.MemoHex) > 0 {
		e.hex(`,"memoHex":`, entry.MemoHex)
	}

	e.text(`,"position":`, entry.Position)
	e.time(`,"time":`, entry.Time)
	if entry.Transaction != nil {
		e.hex(`,"transaction":`, entry.Transaction[:])
	}
	e.raw("}")
}

func (e *entryEncoder) raw(text string) { e.out = append(e.out, text...) }

func (e *entryEncoder) number(before string, n uint64) {
	e.raw(before)
	e.out = strconv.AppendUint(e.out, n, 10)
}

func (e *entryEncoder) hex(before string, b []byte) {
	e.raw(before)
	e.raw(`"`)
	e.out = hex.AppendEncode(e.out, b)
	e.raw(`"`)
}

// quote appends a string that needs no escaping.
func (e *entryEncoder) quote(before, plain string) {
	e.raw(before)
	e.raw(`"`)
	e.raw(plain)
	e.raw(`"`)
}

func (e *entryEncoder) address(before string, a chain.Address) {
	text, known := e.addresses[a]
	if !known {
		text = a.String()
		e.addresses[a] = text
	}
	e.quote(before, text)
}

func (e *entryEncoder) time(before string, t api.Timestamp) {
	if e.lastTimeText == "" || !t.Equal(e.lastTime.Time) {
		e.lastTime = t
		e.lastTimeText = t.String()
	}
	e.quote(before, e.lastTimeText)
}

// text appends any string. Package json does the escaping.
func (e *entryEncoder) text(before, s string) {
	if !needsEscaping(s) {
		e.quote(before, s)
		return
	}
	quoted, _ := json.Marshal(s) // it accepts every string
	e.raw(before)
	e.out = append(e.out, quoted...)
}

func needsEscaping(s string) bool {
	for i := range len(s) {
		switch c := s[i]; {
		case c < ' ', c > '~', c == '"', c == '\\', c == '<', c == '>', c == '&':
			return true
		}
	}
	return false
}
