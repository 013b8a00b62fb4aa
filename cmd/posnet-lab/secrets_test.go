package main

import (
	"os"
	"testing"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/require"
)

func TestNoSettingRepeatsASecretInPlaceOfItsFile(t *testing.T) { // sets the environment: not in parallel
	_, node, _ := clitest.Served(t)
	t.Setenv("POSNET_NODE", node)
	t.Chdir(t.TempDir())
	require.NoError(t, os.Mkdir("keys", 0o700))

	uses := []clitest.SecretFile{
		{Setting: "--key-file", Line: "bench --key-file SECRET"},
		{Setting: "--key-file", Line: "bench load --key-file SECRET"},
		{Setting: "--key-file", Line: "bench overload --key-file SECRET"},
		{Setting: "POSNET_KEY_FILE", Line: "POSNET_KEY_FILE=SECRET bench"},
		{Setting: "--faucet-key", Line: "sample --faucet-key SECRET"},
		{Setting: "POSNET_FAUCET_KEY", Line: "POSNET_FAUCET_KEY=SECRET sample"},
	}
	clitest.CheckSecretFiles(t, newRoot, uses)
	clitest.CheckSecretFlagsAreListed(t, newRoot(), uses)
}

func TestHelpShowsTheValueOfNoVariable(t *testing.T) { // sets the environment: not in parallel
	clitest.CheckHelpHidesVariables(t, newRoot, "POSNET_KEY_FILE", "POSNET_FAUCET_KEY", "POSNET_NODE")
}
