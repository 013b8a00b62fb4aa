package node

import (
	"context"
	"fmt"
	"strings"
	"time"

	"github.com/posnet/posnet/node/catchup"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/node/telemetry"
)

// ready is the readiness probe: the node has reached the height that validators with more than a third of the stake claim, and since its
// start has heard enough validators to sign again. Validators that stop later do not change that: the nodes of a halted chain stay ready,
// but a node that starts during the halt does not become ready. A node whose own validator was stopped permanently is ready, too.
func (p *process) ready(context.Context) []telemetry.Reason {
	c := p.chain.Load()
	switch {
	case p.stopping.Load():
		return []telemetry.Reason{{Code: "Stopping", Message: "the node is shutting down"}}
	case c == nil && p.genesis.Load() != nil:
		if why := p.startDelay(); why != nil {
			return []telemetry.Reason{*why}
		}
		return []telemetry.Reason{{Code: httpapi.Starting, Message: "the node opens its files"}}
	case c == nil:
		return []telemetry.Reason{{Code: httpapi.AwaitingGenesis, Message: "the node waits for its genesis"}}
	}
	if at := c.catchup.Progress(); behind(at) {
		return []telemetry.Reason{{Code: httpapi.CatchingUp, Message: fmt.Sprintf("at height %d of %d", at.Height, at.Target)}}
	}
	v := c.reader.View()
	if v.HeardQuorum {
		return nil
	}
	reasons := []telemetry.Reason{{Code: reasonAwaitingValidators, Message: c.unheard(v)}}
	if v.DiskFull { // it handles no messages until there is room
		reasons = append(reasons, telemetry.Reason{Code: diskFull, Message: noRoom})
	}
	return reasons
}

// diskFull is the reason of a node without room to continue, and noRoom its message.
const (
	diskFull = "DiskFull"
	noRoom   = "no room on the disk of the data directory: the node signs and commits nothing until there is"
)

// behind reports whether a node is below the height that validators with more than a third of the stake claim. One block does not count, nor
// half a second.
func behind(p catchup.Progress) bool {
	return p.Target > p.Height+1 && time.Since(p.Since) > 500*time.Millisecond
}

// reasonAwaitingValidators is the reason of a node that has not heard enough validators since its start. Health checks of Argo CD use the string.
const reasonAwaitingValidators = "Listening"

// missingValidators lists the validators that a node waits for, those with the most stake first; "" once it has heard enough.
func missingValidators(v *replica.View) string {
	if len(v.Missing) == 0 {
		return ""
	}
	return fmt.Sprintf("not heard since the start: %s; needed are validators with more than two thirds of the stake, heard are those of %s of %s POS",
		heaviest(v.Missing), chain.FormatPOS(v.Responded), chain.FormatPOS(v.Set.Total()))
}

// unheard is missingValidators with the errors of the connections to seeds.
func (c *chainNode) unheard(v *replica.View) string {
	if text := missingValidators(v); text != "" {
		return strings.Join(append([]string{text}, c.net.SeedErrors()...), "; ")
	}
	return ""
}
