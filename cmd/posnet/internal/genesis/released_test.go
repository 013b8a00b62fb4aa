package genesis_test

import (
	"path/filepath"
	"testing"

	"github.com/posnet/posnet/cmd/posnet/internal/commands"
	"github.com/posnet/posnet/hack/testing/clitest"
)

// Release 0.3.0 wrote the files in this directory, and printed the hash and the fingerprints below.
const (
	released            = "testdata/0.3.0/"
	releasedGenesisHash = "b794d5156397cb1078899515d2d265cf6dadd0bbc33c76110195eabdb12db2d3"
)

func TestAReleasedInvitationKeepsItsFingerprintAndPeers(t *testing.T) {
	t.Parallel()
	clitest.Shows(t, clitest.Must(t, commands.New(), "genesis", "show", released+"invitation.yaml"),
		releasedGenesisHash,
		"8a3a-7e97-7578-2969-39cb",
		"/dns/a.acme.example/tcp/8010/p2p/12D3KooWPkpUCLLY465dr2SVGiR3ypFuP5ni88BuEAaGtDvKQSZe",
		"/dns/b.acme.example/tcp/8010/p2p/12D3KooWR9aDsycr6Ndp3Kxkha6Js6QyzfJvixUZUv1xiGhwh5FF",
		"/dns/c.acme.example/tcp/8010/p2p/12D3KooWAz6Dwa772Fmfpj9fMApBpj5PoJ8ngmTWFM9j7Musj2P3",
	)
}

func TestAReleasedInvitationToAPrivateChainSaysSo(t *testing.T) {
	t.Parallel()
	clitest.Shows(t, clitest.Must(t, commands.New(), "genesis", "show", "testdata/0.4.0/private-invitation.yaml"),
		releasedGenesisHash, "4e6d-3467-8317-ead6-0ab0", "/dns/c.acme.example/tcp/8010/", "yes: an owner must list")
}

// Up to 0.8.0, absentLimit was always 1000.
func TestReleasedIdentitiesGiveTheGenesisThatTheReleaseComputed(t *testing.T) {
	t.Parallel()
	invitation := filepath.Join(t.TempDir(), "trade.yaml")
	one, list := released+"identity.json", released+"identities.json"
	clitest.Must(t, commands.New(), "genesis", "create", "--time", "2026-01-05", "--chain-id", "trade", "--invitation", invitation,
		"--absent-limit", "1000", "--validator", one+"=2000", "--account", one+"=10",
		"--validator", list+"=1000", "--account", list+"=10")

	clitest.Shows(t, clitest.Must(t, commands.New(), "genesis", "show", invitation), releasedGenesisHash, "/dns/c.acme.example/tcp/8010/")
}
