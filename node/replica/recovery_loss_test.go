package replica_test

import (
	"errors"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/node/replica"
)

// The halted chain can vote beside a record that accepts a loss, and lock in a later round than its members.
func TestARecordThatReplacesOneWithALossAcceptsALossToo(t *testing.T) {
	t.Parallel()
	o := haltIdle(t, 7, 2)
	o.idle()
	req := recovery.Request{Reason: "x", AcceptLoss: true}
	for _, s := range o.sites[2:] {
		req.Drop = append(req.Drop, s.address())
	}
	first, err := recovery.Plan([]*recovery.Report{o.sites[0].report(), o.sites[1].report()}, req)
	must(t, err)
	o.adopt(first)
	o.decideOnlyAt(o.sites[1], 2)
	o.sites[0].stop()
	for _, s := range o.sites[2:] {
		s.start()
	}
	o.withhold = func(to *site, kind byte, v chain.Vote) bool {
		return kind == replica.FrameProposal && to.View().Round < 3 || v.Kind == chain.Precommit && !v.BlockHash.IsZero()
	}
	o.pay()
	o.until(func() bool { return len(o.sites[2].report().Lock) > 0 })
	o.sites[5].stop()
	o.sites[6].stop()
	o.sites[0].start()

	req = recovery.Request{Reason: "x", Drop: []chain.Address{o.sites[1].address(), o.sites[5].address(), o.sites[6].address()}}
	reports := []*recovery.Report{o.sites[0].report(), o.sites[2].report(), o.sites[3].report(), o.sites[4].report()}
	for _, r := range reports {
		r.Online, r.HasQuorum = nil, false
	}
	if _, err := recovery.Plan(reports, req); !errors.Is(err, recovery.ErrMayLose) {
		t.Errorf("got %v, want %v", err, recovery.ErrMayLose)
	}
}
