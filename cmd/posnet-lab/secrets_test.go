package main

import (
	"testing"

	"github.com/posnet/posnet/hack/testing/clitest"
)

func TestNoFlagForAPathRepeatsASecret(t *testing.T) {
	t.Parallel()
	if clitest.CheckPathFlags(t, newRoot()) == 0 {
		t.Error("no flag takes a path")
	}
}
