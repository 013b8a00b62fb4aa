package integration

import (
	"net/http"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// The chain makes no empty blocks, so the test decides when the set changes.
func TestAValidatorThatWasRemovedAsAbsentIsReadyOnceItCountsAgain(t *testing.T) {
	t.Parallel()
	skipIfShort(t)
	const absent = 3
	network := newTestNet(t, 4, func(p *chain.Params) { p.Staking.AbsentLimit, p.MaxIdle = 2, 0 })
	for i := range absent {
		network.start(i)
	}
	setSize := func() int {
		var s api.Status
		network.get(0, "status", &s)
		return s.Validators
	}
	var nonce uint64
	payUntilSetHas := func(members int) {
		for setSize() != members {
			nonce++
			network.transfer(0, nonce)
		}
	}
	payUntilSetHas(3)

	removedAt := network.height(0)
	network.start(absent)
	network.eventually("its request to enter is final", func() bool {
		isFinal := network.height(absent) > removedAt
		p := network.ready(absent)
		if p.status == http.StatusOK {
			t.Fatal("it is ready outside the set")
		}
		return isFinal && p.Reasons[0].Code == api.ReasonEntering
	})

	payUntilSetHas(4)
	network.eventually("it is ready", func() bool { return network.ready(absent).status == http.StatusOK })
}
