package view

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
)

func TestTheBackupIsNamedOnlyIfItIsAheadOfThePods(t *testing.T) {
	t.Parallel()
	n := &v1alpha1.PoSNetwork{Status: v1alpha1.PoSNetworkStatus{Backup: &v1alpha1.BackupStatus{Height: 22}}}
	advice := func(highest uint64) string {
		o := Observation{Network: n, Check: ChainCheck{Highest: highest}}
		return o.Liveness().BackupAdvice()
	}

	if got := advice(8); !strings.Contains(got, "reaches block 22") || !strings.Contains(got, "set spec.restore") {
		t.Errorf("with block 8 the advice is %q", got)
	}
	if got := advice(22); got != "" {
		t.Errorf("with all blocks the advice is %q", got)
	}
}
