package payer

import (
	"slices"
	"strings"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/settlement"
)

// spellings returns the other names that look like a name, and that the outbox may have: those that it has recorded,
// and those that release 0.4.0 commonly got from a text file.
func (j *journal) spellings(name string) []string {
	visible := settlement.VisibleName(name)
	if visible == "" || j.box == nil {
		return nil
	}
	all := append(j.box.Spellings(j.genesis, name), visible, visible+"\r", visible+" ", "\ufeff"+visible)
	return slices.DeleteFunc(all, func(spelling string) bool { return spelling == name })
}

// storedSpelling returns the spelling under which the outbox has a name with an ordinary nonce, or else the name.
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

// noteSpelling records a name that has characters which people do not see, and warns of them.
func (c *call) noteSpelling(name string) {
	visible := settlement.VisibleName(name)
	if visible == name {
		return
	}
	c.warn("the name %q has outer white space or control characters. It is not paid if %q is used, but on another machine "+
		"%q does not find it: repeat this payment with the same spelling, and remove them from new names", name, visible, visible)

	if c.journal.box == nil {
		return
	}
	if err := c.journal.box.PutSpelling(c.genesis, name); err != nil {
		c.warn("the spelling of the name cannot be kept: %v", err)
	}
}

// warnOfLetterCase points out that the outbox has a new name in lower or upper case, which is another payment.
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
