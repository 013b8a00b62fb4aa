package follow

import (
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/pkg/program/termination"
)

func TestAReceiverGetsOnlyTheAssetsThatWereNamed(t *testing.T) {
	t.Parallel()
	for flags, wanted := range map[string][]string{
		"--asset POS":          {api.AssetPOS},
		"--asset POS,EURB.3.0": {api.AssetPOS, httpapitest.Euro},
		"--asset *":            {api.AssetPOS, httpapitest.Euro, httpapitest.Bolt, httpapitest.Lookalike},
	} {
		s := newScene(t)
		m := s.chain.Trade()
		s.chain.Commit(s.chain.Approve(httpapitest.Deal(m.Bank.Gives(m.Acme, 1, chain.POS, "last")), m.Bank.Own()))
		page, err := s.chain.Entries(t.Context(), api.EntryQuery{Assets: []string{api.AllAssets}, Limit: api.MaxEntries})
		must(t, err)

		run := start(t, s.posting(append(strings.Fields(flags), "--from", "1", "--accounts", m.Acme.Address.String())...))
		for _, entry := range page.Entries {
			if entry.Account == m.Acme.Address && slices.Contains(wanted, entry.Asset) {
				s.receiver.accept(entry)
			}
		}
		run.stop()
	}
}

func TestASenderDoesNotFallBackToPOSByOmission(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.chain.Trade()
	start(t, s.postingWithoutDefault()).expectReason(termination.NeedsAssets, 0, "--asset")

	s.begin("--asset", httpapitest.Euro).stop()
	start(t, s.postingWithoutDefault()).expectReason(termination.NeedsAssets, 0, "--asset")
}

func TestEntriesArePrintedWithTheDecimalsOfTheirAsset(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.chain.Trade()

	run := start(t, s.printing("--from", "1", "--asset", "*"))
	run.await(run.stdout, "+0.000000007000 EURB.10.0")
	clitest.Shows(t, run.stdout.String(), "+100.50 EURB.3.0", "-5 BOLT.4.0", "+10 POS", "taken", "frozen", "keys")
}

func TestAWrongNameOfAnAssetStopsTheCommand(t *testing.T) {
	t.Parallel()
	s := newScene(t)
	s.chain.Trade()

	for name, says := range map[string]string{"EURB": "the ID", "EURO.3.0": "is EURB.3.0", "EURB.3.1": "no such asset"} {
		start(t, s.posting("--asset", name, "--from", "1")).expectFailure(says)
	}
}
