package devnet

import (
	"io"
	"testing"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/node/chain"
)

func TestADevnetKeepsTheProtocolThatItBeganWith(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ first, later, upgrade string }{{"2", "3", ""}, {"3", "2", "3@1"}} {
		dir := t.TempDir()
		for _, version := range []string{c.first, c.later} {
			d := &devnet{data: dir, nodes: 1, stake: 1, rules: chain.Genesis{Params: chain.DefaultParams()}, out: io.Discard}
			d.flags = NewCommand().Flags()
			if version == "3" {
				d.rules.Protocol = chain.Version3
			}
			if err := d.open(); err != nil {
				t.Fatal(err)
			}
			if got := d.nodeUpgrade(); got != c.upgrade {
				t.Errorf("the nodes of a version %s network get the upgrade %q, want %q", c.first, got, c.upgrade)
			}
		}
		clitest.Refused(t, NewCommand(), "has "+c.first+", which stays", "--data", dir, "--protocol", c.later)
	}
}

func TestADevnetOfAReleaseKeepsVersion3(t *testing.T) {
	t.Parallel()
	d := &devnet{dir: "testdata/0.4.0"}
	if got := d.nodeUpgrade(); got != "3@1" {
		t.Errorf("its nodes get the upgrade %q, want 3@1", got)
	}
}
