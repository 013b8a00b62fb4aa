package replica_test

import (
	"slices"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/replica"
)

func TestOnlyBlock1SkipsAVersion(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		protocol uint64 // of the genesis, which has version 2
		upgrade  replica.Upgrade
		want     []uint64 // the versions of the first blocks
	}{
		"a new chain":                     {4, replica.Upgrade{}, []uint64{4, 4, 4}},
		"an upgrade in block 1":           {0, replica.Upgrade{Version: 4, Height: 1}, []uint64{4, 4, 4}},
		"an upgrade after version 3":      {3, replica.Upgrade{Version: 4, Height: 3}, []uint64{3, 3, 4}},
		"a genesis of 3 before a setting": {3, replica.Upgrade{Version: 4, Height: 1}, []uint64{3, 4, 4}},
		"an upgrade after version 2":      {0, replica.Upgrade{Version: 4, Height: 2}, []uint64{2, 2, 2}},
		"a setting that is outdated":      {4, replica.Upgrade{Version: 3, Height: 1}, []uint64{4, 4, 4}},
		"a version that is not known":     {0, replica.Upgrade{Version: chain.HeaderVersion + 1, Height: 1}, []uint64{2, 2, 2}},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			w := newRecorder()
			w.upgrade = c.upgrade
			m, err := bootInto(network(func(g *chain.Genesis) { g.Protocol = c.protocol }), newDisk(t), w, true)
			must(t, err)
			t.Cleanup(func() { must(t, m.close()) })

			var got []uint64
			for height := range uint64(len(c.want)) {
				must(t, m.reach(height+1))
				got = append(got, m.replica.View().Protocol)
			}
			if !slices.Equal(got, c.want) {
				t.Errorf("the blocks have the versions %v, want %v", got, c.want)
			}
		})
	}
}

// The forger needs both payments for a block, and they were admitted before invoices had records.
func TestWhatWaitsAtTheSwitchIsInTheFirstBlockOfVersion4(t *testing.T) {
	t.Parallel()
	b := newBank(t, 2, 0)
	before := b.height()
	rent := euros(customer, account, 1)
	rent.Memo = []byte("rent")
	b.send(customer, rent, 1)
	b.send(customer, rent, 1)

	b.w.upgrade = replica.Upgrade{Version: chain.Version4, Height: before + 1}
	b.replica.PoolChanged()
	must(t, b.reach(before+1))
	if view := b.replica.View(); view.Protocol != chain.Version4 || b.replica.Pool().Executable() > 0 || len(b.drops) > 0 {
		t.Errorf("block %d has version %d, %d transactions wait, and %v were dropped",
			view.Height, view.Protocol, b.replica.Pool().Executable(), b.drops)
	}
}
