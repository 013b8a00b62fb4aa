package plugin

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/internal/saved"
	"github.com/posnet/posnet/node/recovery"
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

func TestOpeningReportsALossOnlyIfTheRecoveryHasAcceptedOne(t *testing.T) {
	t.Parallel()
	file, _ := planned(t)
	plan, err := recovery.ReadFile(file)
	require.NoError(t, err)

	for _, acceptLoss := range []bool{false, true} {
		records := plan.Records()
		records[0].AcceptLoss = acceptLoss
		list, err := recovery.NewList(records)
		require.NoError(t, err)

		c := newCompany(t)
		c.network.Status.Recovery.Fingerprint = list.Fingerprint().String()
		kept := c.add("shop", `{"kind":"ConfigMap","metadata":{"name":"web-recoveries"}}`)
		kept.Data = map[string]string{"recovery": string(list.MarshalFile())}

		output := c.must("open", "-n", "shop")
		clitest.Shows(t, output, "kubectl posnet save web")
		for _, ofLoss := range []string{"undone", "posnet tx lost", "the webhook erp"} {
			if strings.Contains(output, ofLoss) != acceptLoss {
				t.Errorf("with acceptLoss %t, the command is wrong about %q:\n%s", acceptLoss, ofLoss, output)
			}
		}
	}
}
