package plugin

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"os"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/internal/recoverycmd"
	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/httpapitest"
	"github.com/posnet/posnet/node/archive/progress"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/recovery"
)

// afterRestore is the network "web", whose three pods were restored up to block 41 an hour ago, and have new keys.
type afterRestore struct {
	*halted
	restore     string          // more fields of spec.restore, each with a comma before it
	shared      bool            // the spec has peering
	rehearsal   bool            // the status says so
	foreign     int             // how many of the lost validators, from the first on, are another owner's
	stored      progress.Branch // of the archive
	writerFails bool            // the writer cannot list the archive

	adopted string   // spec.recovery, once it is patched
	stages  []string // the reasons of Ready at each look after that; the last one stays
	patches int
}

// inBubble runs a test of a restored network with a fake clock.
func inBubble(t *testing.T, test func(*testing.T, *afterRestore)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		r := &afterRestore{halted: newHalted(t), stages: []string{"Recovering", "SkippingBlocks", "Stable"}}
		r.fails = nil
		r.stored = progress.Branch{ID: r.genesis, Height: 41, WrittenAt: time.Now().Add(-2 * time.Hour)}
		test(t, r)
	})
}

func (r *afterRestore) plugin() *cobra.Command { return newRoot(&cluster{run: r.kubectl}) }

func (r *afterRestore) plan(more ...string) []string {
	return append([]string{"recovery", "plan", "--accept-loss", "--replace-all", "--out", r.file()}, more...)
}

func (r *afterRestore) kubectl(ctx context.Context, w io.Writer, args []string) (err error) {
	line := strings.Join(args, " ")
	switch {
	case line == list:
		_, err = io.WriteString(w, items(r.network()))
	case line == getWeb:
		_, err = io.WriteString(w, r.network())
		if r.adopted != "" && len(r.stages) > 1 {
			r.stages = r.stages[1:]
		}
	case strings.HasPrefix(line, "get deployment/web-backup"):
		_, err = io.WriteString(w, `["archive","write","s3://books/web"]`)
	case strings.HasPrefix(line, "get pod web-0"):
		_, err = io.WriteString(w, time.Now().Add(-time.Hour).Format(time.RFC3339))
	case strings.HasPrefix(line, "exec deployment/web-backup") && r.writerFails:
		err = errors.New("the bucket does not answer")
	case strings.HasPrefix(line, "exec deployment/web-backup"):
		chains := []progress.Chain{{GenesisHash: r.genesis, Branches: []progress.Branch{r.stored}}}
		err = json.NewEncoder(w).Encode(progress.Survey{Chains: chains})
	case strings.HasPrefix(line, "get secret/web-restore"):
		_, err = io.WriteString(w, `{"kind":"Secret","metadata":{"name":"web-restore",
			"annotations":{"posnet.dev/saved-at":"1999-10-01T08:00:00Z"}}}`)
	case strings.Contains(line, "query status"):
		_, err = io.WriteString(w, `{"height":41,"blockTime":"1999-12-31T22:00:00.000Z"}`)
	case args[0] == "exec":
		err = r.answerAsPod(w, args[1][len("web-")]-'0', slices.Contains(args, "query"))
	case args[0] == "patch":
		r.adopted = strings.TrimSuffix(strings.TrimPrefix(args[len(args)-1], `{"spec":{"recovery":`), "}}")
		r.patches++
	default:
		err = r.halted.kubectl(ctx, w, args)
	}
	return err
}

func (r *afterRestore) answerAsPod(w io.Writer, ordinal byte, isQuery bool) error {
	if isQuery {
		return json.NewEncoder(w).Encode(api.Node{
			Address: newAddress(ordinal), ConsensusKey: httpapitest.Key(50 + ordinal).Public(),
			VrfKey: httpapitest.Key(60 + ordinal).Public(), PeerKey: httpapitest.Key(70 + ordinal).Public(),
		})
	}

	report := r.report(0)
	report.Address = newAddress(ordinal)
	if r.adopted != "" && r.stages[0] == "Stable" {
		report.Height, report.HasQuorum = 20_000, true
	}
	for i, v := range r.validators {
		staker := treasuryAddress()
		if i < r.foreign {
			staker = newAddress(9)
		}
		report.Stakers = append(report.Stakers, recovery.Stakers{Validator: v.Address, Stakers: []chain.Address{staker}})
	}
	return recoverycmd.PrintReports(w, []*recovery.Report{report})
}

func (r *afterRestore) network() string {
	spec := `"validators":{"stake":"1000"},"backup":{"url":"s3://books/web"},"restore":{"url":"s3://books/web"` + r.restore + "}"
	if r.shared {
		spec += `,"peering":{}`
	}

	reason, ready, adopted := "Restored", "False", "null"
	if r.adopted != "" {
		spec += `,"recovery":` + r.adopted
		reason, adopted = r.stages[0], r.adopted
	}
	if reason == "Stable" {
		ready = "True"
	}
	return fmt.Sprintf(`{"metadata":{"name":"web"},"spec":{%s},"status":{"genesisHash":"%s","treasury":"%s",
		"validators":[{"ordinal":0},{"ordinal":1},{"ordinal":2}],"restore":{"rehearsal":%t},"backup":{"height":%d},
		"recovery":%s,"conditions":[{"type":"Ready","status":%q,"reason":%q,"message":"as it is"}]}}`,
		spec, r.genesis, treasuryAddress(), r.rehearsal, r.stored.Height, adopted, ready, reason)
}

// refusesToAdopt fails unless --adopt ends with an error, and leaves nothing behind.
func (r *afterRestore) refusesToAdopt(says string, more ...string) {
	r.t.Helper()
	clitest.Refused(r.t, r.plugin(), says, r.plan(append(more, "--adopt")...)...)
	if _, err := os.Stat(r.file()); err == nil || r.patches > 0 || len(r.configMaps) > 0 {
		r.t.Error("a refused plan was stored")
	}
}

func TestAdoptWaitsUntilReadyAndIsSafeToRepeat(t *testing.T) {
	t.Parallel()
	inBubble(t, func(t *testing.T, r *afterRestore) {
		r.stages = []string{"Recovering"}
		clitest.Refused(t, r.plugin(), "repeat this command", r.plan("--adopt")...)

		r.stages = []string{"Recovering", "SkippingBlocks", "Stable"}
		clitest.Shows(t, clitest.Must(t, r.plugin(), r.plan("--adopt")...), "SkippingBlocks: as it is")
		out := clitest.Must(t, r.plugin(), r.plan("--adopt")...)
		clitest.Shows(t, out, "posnet tx lost", "kubectl posnet open web", "kubectl posnet save web")
		if r.patches != 1 || len(r.configMaps) != 1 {
			t.Errorf("got %d patches and %d ConfigMaps, want one of each", r.patches, len(r.configMaps))
		}
	})
}

func TestAdoptFitsOneScreenAndBeginsWithTheDates(t *testing.T) {
	t.Parallel()
	inBubble(t, func(t *testing.T, r *afterRestore) {
		r.stored.WrittenAt = time.Now().Add(-time.Minute) // which adds a warning
		out := clitest.Must(t, r.plugin(), r.plan("--adopt")...)
		clitest.Shows(t, out, "saved at 1999-10-01 08:00:00 UTC, 91 days ago", "made at 1999-12-31 22:00:00 UTC, 2h0m0s ago",
			"the first lost height is 42", "3 replaced, 0 dropped")
		if strings.Count(out, "\n") > 24 || strings.Contains(out, "other owner") || strings.Contains(out, "Before any node") {
			t.Errorf("want at most 24 lines, without advice that comes too late or is for several owners:\n%s", out)
		}
	})
}

func TestAdoptEndsIfThePodsRefuseTheRecord(t *testing.T) {
	t.Parallel()
	inBubble(t, func(t *testing.T, r *afterRestore) {
		r.stages = []string{"RecoveryRefused"}
		clitest.Refused(t, r.plugin(), "the record is refused: as it is", r.plan("--adopt")...)
	})
}

func TestAdoptGivesUpStoredBlocksOnlyIfItIsToldTo(t *testing.T) {
	t.Parallel()
	for _, writerFails := range []bool{false, true} {
		inBubble(t, func(t *testing.T, r *afterRestore) {
			r.stored.Height, r.writerFails = 60, writerFails
			r.refusesToAdopt("seems to be alive")
			r.refusesToAdopt("add --give-up-to 60", "--give-up-to", "59")
			r.refusesToAdopt("Add --skip 18", "--give-up-to", "60", "--skip", "17")
			out := clitest.Must(t, r.plugin(), r.plan("--adopt", "--give-up-to", "60", "--skip", "18")...)
			clitest.Shows(t, out, "blocks 42 to 60", "spec.restore.rehearsal", "valid on the real chain")
		})
	}
}

func TestAdoptAfterARestoreUpToATimeRefusesOnlyBlocksThatWereStoredLater(t *testing.T) {
	t.Parallel()
	inBubble(t, func(t *testing.T, r *afterRestore) {
		r.restore, r.stored.Height, r.stored.WrittenAt = `,"before":"42"`, 60, time.Now().Add(-30*time.Minute)
		r.refusesToAdopt("stored after the restore")

		r.stored.WrittenAt = time.Now().Add(-2 * time.Hour)
		clitest.Shows(t, clitest.Must(t, r.plugin(), r.plan("--adopt")...), "blocks 42 to 60", "told to end before them")
	})
}

func TestAdoptOnlyWarnsOfABackupThatWasWrittenAMinuteAgo(t *testing.T) {
	t.Parallel()
	inBubble(t, func(t *testing.T, r *afterRestore) {
		r.stored.WrittenAt = time.Now().Add(-time.Minute)
		clitest.Shows(t, clitest.Must(t, r.plugin(), r.plan("--adopt")...), "was written 1m0s ago", "is Ready")
	})
}

func TestARehearsalWarnsOfPaymentsAndGivesNoAdviceForARealLoss(t *testing.T) {
	t.Parallel()
	inBubble(t, func(t *testing.T, r *afterRestore) {
		r.rehearsal, r.stored.Height, r.foreign = true, 60, 1
		out := clitest.Must(t, r.plugin(), r.plan()...) + clitest.Must(t, r.plugin(), r.plan("--adopt")...)
		clitest.Shows(t, out, "valid on the real chain", "The rehearsal is Ready")
		for _, advice := range []string{"keep ", "send ", "Destroy", "GIVES UP", "posnet save"} {
			if strings.Contains(out, advice) {
				t.Errorf("%q is in:\n%s", advice, out)
			}
		}
	})
}

func TestAdoptRefusesWhereAnotherOwnerMustCompareTheFingerprint(t *testing.T) {
	t.Parallel()
	inBubble(t, func(_ *testing.T, r *afterRestore) {
		r.foreign = 1
		r.refusesToAdopt("removes the validator " + r.validators[0].Address.String())
		r.foreign, r.shared = 3, true // the treasury is unknown
		r.refusesToAdopt("may be another owner's")
	})

	h, other := newHalted(t), newHalted(t)
	clitest.Must(t, other.plugin(), "recovery", "report", "--out", other.file())
	stranger := h.validators[1].Address
	h.fails["exec web-1"] = errors.New("not found")
	plugin := newRoot(&cluster{run: func(ctx context.Context, w io.Writer, args []string) error {
		if strings.Join(args, " ") != list {
			return h.kubectl(ctx, w, args)
		}
		_, err := io.WriteString(w, items(strings.Replace(h.network(), stranger.String(), newAddress(1).String(), 1)))
		return err
	}})
	clitest.Refused(t, plugin, stranger.String()+" continues the chain", h.plan("--adopt", "--report", other.file())...)
}

func TestReplaceAllGivesThePodsNoStakeOfAnotherOwner(t *testing.T) {
	t.Parallel()
	inBubble(t, func(t *testing.T, r *afterRestore) {
		r.foreign, r.validators[0].Stake = 1, 9e9
		out := clitest.Must(t, r.plugin(), r.plan()...)
		clitest.Shows(t, out, "are not yours", "joins again")

		planned, err := recovery.ReadFile(r.file())
		if err != nil {
			t.Fatal(err)
		}
		heirs := planned.Newest().Heirs
		if len(heirs) != 2 || slices.ContainsFunc(heirs, func(h chain.Heir) bool { return h.Lost == r.validators[0].Address }) {
			t.Errorf("got the heirs %+v, want those of the owner's two validators", heirs)
		}
	})
}

func TestAPlanOfAStaleSurvivorNamesTheRestoreThatKeepsTheStoredBlocks(t *testing.T) {
	t.Parallel()
	h := newHalted(t)
	h.spec = `{"backup":{"url":"s3://books/web","credentialsSecret":"bucket","recipients":["age1x"]}}`
	h.status = `,"backup":{"height":60}`
	h.fails["get deployment"] = errors.New("not found")

	out := clitest.Must(t, h.plugin(), h.plan()...)
	clitest.Shows(t, out, "blocks 42 to 60", "could not be asked: not found", "--from-file=identity=backup.key",
		`"path":"/spec/restore","value":{"url":"s3://books/web","credentialsSecret":"bucket","genesisHash":"`+h.genesis.String())
	if strings.Contains(out, "kubectl delete") || strings.Count(out, `-p '{"spec"`) != 1 {
		t.Errorf("want one patch of the spec as a whole, and no deletion:\n%s", out)
	}
	clitest.Refused(t, h.plugin(), "gives up blocks that the backup has", h.plan("--adopt")...)
}
