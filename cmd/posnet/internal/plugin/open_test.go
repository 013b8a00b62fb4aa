package plugin

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/internal/saved"
)

func TestAChainThatIsNotFitIsNotOpened(t *testing.T) {
	t.Parallel()
	c := newCompany(t).lose()
	c.restore()
	open := []string{"open", "-n", "shop", "--wait", "0"}
	c.refuses("not fit for clients yet", open...)

	status := &c.restored().Status
	status.Restore.Hold = "" // as an operator of release 0.5.0 reports it
	for _, reason := range []string{"Restored", "Recovering", "SkippingBlocks", "ChainLost"} {
		status.Conditions = []saved.Condition{{Type: "Available", Status: "True"}, {Type: "Ready", Reason: reason}}
		c.refuses(reason, open...)
	}
}

func TestOpeningReportsALossOnlyAfterARestore(t *testing.T) {
	t.Parallel()
	healthy := newCompany(t)
	delete(healthy.network.Spec, "restore")
	output := healthy.must("open", "-n", "shop")
	clitest.Shows(t, output, "nothing to open")
	if strings.Contains(output, "undo") || strings.Contains(output, "tx lost") || len(healthy.writes) > 0 {
		t.Errorf("without a restore, the command has done %q, and says:\n%s", healthy.writes, output)
	}

	restored := newCompany(t).lose()
	restored.restore()
	restored.finishRecovery()
	delete(restored.restored().Spec, "restore") // as GitOps does, after which the operator opens the network
	status := &restored.restored().Status
	status.Restore.Hold, status.Recovery.Fingerprint = "", "f1"
	for range 2 { // the first run deletes the Secret of the restore
		clitest.Shows(t, restored.must("open", "-n", "shop"), "are undone", "posnet tx lost")
	}
}
