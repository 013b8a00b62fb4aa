package plugin

import (
	"context"
	"io"
	"slices"
	"testing"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/recovery"
)

// restoredPlugin returns the plugin for pods that have the chain of h, and new keys.
func restoredPlugin(h *halted) *cobra.Command {
	return newRoot(&cluster{run: func(ctx context.Context, w io.Writer, args []string) error {
		exec := slices.Index(args, "exec")
		if exec < 0 {
			return h.kubectl(ctx, w, args)
		}
		ordinal := args[exec+1][len("web-")] - '0'
		pods := &afterRestore{halted: h, foreign: len(h.validators)} // their owner is unknown
		return pods.answerAsPod(w, ordinal, slices.Contains(args, "query"))
	}})
}

func newAddress(ordinal byte) chain.Address { return httpapitest.Key(40 + ordinal).Public() }

func TestReplaceAllPairsPodsWithLostValidatorsByStakeAndDropsTheRest(t *testing.T) {
	t.Parallel()
	h := newHalted(t)
	h.validators[1].Stake, h.validators[2].Stake = 5e9, 2e9
	h.spec = `{"validators":{"stake":"2000","overrides":[{"ordinal":0,"stake":"0"},{"ordinal":2,"stake":5000}]}}`
	plan := []string{"recovery", "plan", "--replace-all", "--reason", "deleted", "--out", h.file()}

	clitest.Refused(t, restoredPlugin(h), "add --accept-loss", plan...)
	clitest.Shows(t, clitest.Must(t, restoredPlugin(h), append(plan, "--accept-loss")...), "kubectl patch posnet web")

	list, err := recovery.ReadFile(h.file())
	if err != nil {
		t.Fatal(err)
	}
	record := list.Newest()
	want := map[chain.Address]chain.Address{newAddress(2): h.validators[1].Address, newAddress(1): h.validators[2].Address}
	for _, heir := range record.Heirs {
		if heir.Lost != want[heir.Address] {
			t.Errorf("%s replaces %s, want %s", heir.Address, heir.Lost, want[heir.Address])
		}
	}
	if len(record.Heirs) != 2 || len(record.Removed) != 3 {
		t.Errorf("%d heirs and %d removed validators, want 2 and 3", len(record.Heirs), len(record.Removed))
	}
}
