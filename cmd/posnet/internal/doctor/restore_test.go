package doctor

import (
	"os"
	"path/filepath"
	"testing"
)

func TestAnUnfinishedRestoreIsAFault(t *testing.T) {
	t.Parallel()
	m, cfg := newMachine(), newConfig(t)
	if err := os.Mkdir(filepath.Join(cfg.DataDir, "restoring"), 0o700); err != nil {
		t.Fatal(err)
	}
	expect(t, checkBlocks, m, cfg, Fault, "has not finished")
}
