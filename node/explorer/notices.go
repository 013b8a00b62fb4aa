package explorer

import (
	"fmt"
	"net/http"
	"regexp"
	"strings"
	"sync"

	"github.com/labstack/echo/v4"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// namedValidators is how many validators a notice names.
const namedValidators = 5

// Notice is what every page says at its top about a fault of its node or of the chain.
type Notice struct {
	Headline, Text string
	Detail         string // the node's own explanation, for those who run it; may be empty
	// Outdates means that a page with this notice may lack the latest blocks.
	Outdates        bool
	NamesValidators bool
}

// NoticesOf returns those of a node with a status. It calls validators only if some of them cannot vote. That returns nil
// if the node does not list them. nameOf returns "" for an account without a name.
func NoticesOf(s *api.Status, validators func() []api.Validator, nameOf func(chain.Address) string) (notices []Notice) {
	const mayLack = "This page may lack the latest payments."
	if s.CatchingUp {
		text := fmt.Sprintf("It has %s of %s blocks. %s", count(s.Height), count(max(s.SyncTarget, s.Height)), mayLack)
		notices = append(notices, Notice{Headline: "This page's node is catching up.", Text: text, Outdates: true})
	}

	const waits = "No payment becomes final until it continues."
	recovery := recoveryNoteOf(s)
	if recovery.Pending != "" {
		notices = append(notices, Notice{Headline: "The chain is being recovered.", Text: waits, Detail: recovery.Pending})
	}
	if recovery.Skips != "" {
		notices = append(notices, Notice{Headline: "Payments wait:", Text: recovery.Skips + "."})
	}

	for _, w := range s.Warnings {
		switch w.Reason {
		case api.WarningChainHalted:
			if recovery.Pending == "" {
				notices = append(notices, Notice{Headline: "The chain has halted.", Text: waits, Detail: withNames(w.Message, nameOf)})
			}
		case api.WarningRecoveryDiffers, api.WarningNotAdmitted, api.WarningNoPeers, api.ReasonDiskFull, api.ReasonLoopStuck:
			notices = append(notices, Notice{Headline: "This page's node may be behind.", Text: mayLack, Detail: w.Message, Outdates: true})
		}
	}

	if !s.CatchingUp && s.OnlineStake < s.TotalStake { // a node that catches up has no recent votes
		notices = append(notices, absenceOf(validators(), nameOf)...)
	}
	return notices
}

// absenceOf has a notice if some members of the set do not vote.
func absenceOf(validators []api.Validator, nameOf func(chain.Address) string) []Notice {
	var absent []string
	for i := range validators {
		v := &validators[i]
		if v.Stake == 0 || v.Online {
			continue
		}
		name := nameOf(v.Address)
		if name == "" {
			name = short(v.Address)
		}
		if v.Owner != "" {
			name += " of " + v.Owner
		}
		if v.Trailing {
			name += " (behind)"
		}
		absent = append(absent, name)
	}
	if len(absent) == 0 {
		return nil
	}

	named, more := upTo(namedValidators, absent)
	notice := Notice{Headline: "A validator is away:", Text: strings.Join(named, ", ") + ".", NamesValidators: true}
	if len(absent) > 1 {
		notice.Headline = count(len(absent)) + " validators are away:"
	}
	if more > 0 {
		notice.Text = strings.Join(named, ", ") + ", and " + count(more) + " more."
	}
	return []Notice{notice}
}

var addressInText = regexp.MustCompile(`\bpos1[a-z0-9]{58}\b`)

// withNames replaces the addresses in a node's message with their names, as far as they have any.
func withNames(message string, nameOf func(chain.Address) string) string {
	return addressInText.ReplaceAllStringFunc(message, func(written string) string {
		if address, err := chain.ParseAddress(written); err == nil && nameOf(address) != "" {
			return nameOf(address)
		}
		return written
	})
}

// presence caches who is online, because listing the validators reads all that have ever registered.
type presence struct {
	mu         sync.Mutex
	of         presenceKey
	validators []api.Validator
}

// presenceKey changes with each second, since two validators of equal stake may change places without a block.
type presenceKey struct {
	second           int64
	online, trailing api.Units
}

// notices returns those of the explorer's node. A node without a chain has none: its pages are errors that say why.
func (e *Explorer) notices(c echo.Context) []Notice {
	if state := e.backend.Node().State; state == api.StateAwaitingGenesis || state == api.StateStarting {
		return nil
	}
	ch := e.backend.Chain()
	s := ch.Status()

	validators := func() []api.Validator {
		e.presence.mu.Lock()
		defer e.presence.mu.Unlock()
		if key := (presenceKey{e.now().Unix(), s.OnlineStake, s.TrailingStake}); key != e.presence.of {
			v, err := ch.Validators(c.Request().Context(), 0)
			if err != nil {
				return nil
			}
			e.presence.of, e.presence.validators = key, v.Validators
		}
		return e.presence.validators
	}
	return NoticesOf(&s, validators, e.names().Of)
}

// showNotices answers assets/notices.js with the top of a page.
func (e *Explorer) showNotices(c echo.Context) error {
	html, err := e.render("error.html", "notices", page{Notices: e.notices(c)})
	if err != nil {
		return err
	}
	return answer(c, http.StatusOK, html)
}
