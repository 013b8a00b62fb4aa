package payer

import (
	"slices"
	"strings"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// spellings returns the other spellings under which the outbox may have a name. Spellings of a name differ only in
// characters that people do not see: see [settlement.VisibleName]. The result has those that releases 0.5.0 to 0.10.0
// recorded, and the visible name. Release 0.4.0 recorded none, so it also has the forms that a name commonly gets from a
// text file: with a carriage return or a space after it, or a byte order mark before it.
func (j *journal) spellings(name string) []string {
	visible := settlement.VisibleName(name)
	if visible == "" || j.box == nil {
		return nil
	}
	all := append(j.box.Spellings(j.genesis, name), visible, visible+"\r", visible+" ", "\ufeff"+visible)
	return slices.DeleteFunc(all, func(spelling string) bool { return spelling == name })
}

// storedSpelling returns the spelling of a name that a call must use to find an earlier payment. That is the name itself,
// unless the outbox has nothing under it, and has a taken payment with an ordinary nonce (the account's sequence number)
// under another spelling. Spellings with a ticket are found as aliases instead.
func (j *journal) storedSpelling(account chain.Address, name string) string {
	if own := j.nameStatus(account, name); own.entry != nil || own.record != nil {
		return name
	}
	for _, spelling := range j.spellings(name) {
		if other := j.nameStatus(account, spelling); other.hasOwnEntry() && other.nonceState().Taken() {
			return spelling
		}
	}
	return name
}

// warnOfLetterCase warns if a name is unused in the outbox, but its lower-case or upper-case form is taken. Names are
// case-sensitive, so the call makes a second payment, which the user may not intend.
func (c *call) warnOfLetterCase(account chain.Address, name string) {
	if c.journal.nameStatus(account, name).State() != NameUnused {
		return
	}
	for _, other := range []string{strings.ToLower(name), strings.ToUpper(name)} {
		if other != name && c.journal.nameStatus(account, other).State().Taken() {
			c.warn("%s and %s are two payments: letter case counts in a name", name, other)
		}
	}
}
