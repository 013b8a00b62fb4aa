package recoverycmd

import (
	"encoding/json"
	"net/http"
	"net/http/httptest"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/recovery"
)

// restoredNode returns the URL of a node with the keys 9, which hears no validator.
func restoredNode(t *testing.T) string {
	t.Helper()
	report, id := reportOf(9), identity(9)
	report.Stakers = nil
	for _, v := range report.Validators {
		report.Stakers = append(report.Stakers, recovery.Stakers{Validator: v.Address, Stakers: []chain.Address{v.Address}})
	}
	node := api.Node{Address: id.Address, ConsensusKey: id.Keys.Consensus, VrfKey: id.Keys.VRF, PeerKey: id.Keys.Peer}

	server := httptest.NewServer(http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		var answer any = report
		if strings.HasSuffix(r.URL.Path, "/node") {
			answer = node
		}
		setHeaders(w)
		_ = json.NewEncoder(w).Encode(answer)
	}))
	t.Cleanup(server.Close)
	return server.URL
}

func TestTheFlagsThatAPlanPrintsWorkAsPrinted(t *testing.T) {
	t.Parallel()
	for _, node := range []string{restoredNode(t), nodeOf(t, 1), nodeOf(t, 1, 2)} {
		args := []string{"plan", "--node", node, "--out", newPath(t)}
		_, err := clitest.Run(t, newRoot(), args...)
		if err == nil {
			t.Fatal("a plan without flags was made")
		}
		_, flags, _ := strings.Cut(strings.Replace(err.Error(), `"WHAT HAPPENED"`, "fire", 1), "add:\n")
		run(t, append(args, strings.Fields(flags)...)...)
	}
}

func TestReplaceAllTakesDirectoriesAndFilesAndPrintsHowToStartThem(t *testing.T) {
	t.Parallel()
	dir, out := t.TempDir(), newPath(t)
	if err := os.Rename(identityFile(t, 9), filepath.Join(dir, "identity.json")); err != nil {
		t.Fatal(err)
	}
	plan := []string{"plan", "--node", restoredNode(t), "--accept-loss", "--out", out}
	_, notes := run(t, append(plan, "--replace-all", dir+","+identityFile(t, 7), dir)...)

	clitest.Shows(t, notes, "posnet node --data-dir "+dir+" --recovery "+out, dir+" replaces ", " is dropped",
		"cannot tell whose", "joins again")
	list, err := recovery.ReadFile(out)
	if err != nil || len(list.Newest().Heirs) != 2 || len(list.Newest().Removed) != 4 {
		t.Errorf("got %+v (%v), want two heirs, and no validator left", list.Newest(), err)
	}

	clitest.Refused(t, newRoot(), "has the keys of a validator", append(plan, "--replace-all", identityFile(t, 2))...)
	clitest.Refused(t, newRoot(), dir, append(plan, dir)...)
}

func TestASecondPlanWithoutOutKeepsTheFirstFileAndNamesItsOwn(t *testing.T) { // not parallel: it changes the directory
	t.Chdir(t.TempDir())
	plan := []string{"plan", "--node", nodeOf(t, 1, 2), "--drop", address(3) + "," + address(4), "--reason"}
	run(t, append(plan, "a fire")...)
	first := textOf(t, "recovery.json")
	_, notes := run(t, append(plan, "a flood")...)

	files, _ := filepath.Glob("recovery-*.json")
	if len(files) != 1 || textOf(t, "recovery.json") != first {
		t.Fatalf("got the files %v, want one beside the first, which is unchanged", files)
	}
	clitest.Shows(t, notes, "recovery.json is not this plan", "--recovery "+files[0])
}
