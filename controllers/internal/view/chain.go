package view

import (
	"fmt"
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
)

// HaltedAfter is how long work may be due without a block. A round with an absent validator takes a second or two.
const HaltedAfter = 30 * time.Second

// Chain is the chain as seen by the most advanced node.
type Chain struct {
	Status     chainclient.Status
	Validators chainclient.Validators
	Host       string    // the node that answered; empty if the view is from an earlier reconcile
	Protocol   uint64    // the chain's version of the protocol
	DueSince   time.Time // since when work is due at this height; zero if none is
	Halted     bool      // work is due and the height does not change
}

// SeesQuorum reports whether the validators that the node hears have a quorum. Those that are behind count, so the
// chain may have halted nevertheless.
func (c *Chain) SeesQuorum() bool {
	var present uint64
	for _, v := range c.Validators.Validators {
		if v.Present() {
			present += v.Stake
		}
	}
	return policy.Quorum(present, c.Validators.TotalStake)
}

// UnchangedBonds are the treasury's bonds with the members of the set.
type UnchangedBonds map[chain.Address]UnchangedBond

// UnchangedBond is a bond of the treasury, and how long it has had its worth.
type UnchangedBond struct {
	Worth uint64
	Since uint64 // the height at which the operator first saw that worth
}

// POS formats an amount for the status and for messages.
func POS(units uint64) v1alpha1.POS { return v1alpha1.POS(chain.FormatPOS(units)) }

// UpgradeSchedule is the value of desired.UpgradeKey.
func UpgradeSchedule(version int64, height uint64) string {
	return fmt.Sprintf("%d@%d", version, height)
}
