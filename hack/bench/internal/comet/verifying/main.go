//go:build cometbft

// Command verifying is CometBFT with a kvstore that verifies the signature of each transaction. It has only the commands
// that the benchmark uses. The build tag keeps tests and lint from compiling CometBFT, which takes minutes.
package main

import (
	"bytes"
	"context"
	"fmt"
	"os"
	"path/filepath"

	"github.com/cometbft/cometbft/abci/example/kvstore"
	abci "github.com/cometbft/cometbft/abci/types"
	"github.com/cometbft/cometbft/cmd/cometbft/commands"
	"github.com/cometbft/cometbft/config"
	"github.com/cometbft/cometbft/libs/cli"
	"github.com/cometbft/cometbft/libs/log"
	"github.com/cometbft/cometbft/node"
	"github.com/cometbft/cometbft/p2p"
	"github.com/cometbft/cometbft/privval"
	"github.com/cometbft/cometbft/proxy"

	"github.com/posnet/posnet/hack/bench/internal/comet/signed"
)

func main() {
	commands.RootCmd.AddCommand(commands.TestnetFilesCmd, commands.ShowNodeIDCmd, commands.NewRunNodeCmd(newNode))
	home := filepath.Join(os.Getenv("HOME"), config.DefaultCometDir) // testnet creates it, as in CometBFT's own program
	if err := cli.PrepareBaseCmd(commands.RootCmd, "CMT", home).Execute(); err != nil {
		os.Exit(1) // Execute has printed it
	}
}

func newNode(c *config.Config, logger log.Logger) (*node.Node, error) {
	nodeKey, err := p2p.LoadNodeKey(c.NodeKeyFile())
	if err != nil {
		return nil, fmt.Errorf("load the node's key: %w", err)
	}
	signer := privval.LoadFilePV(c.PrivValidatorKeyFile(), c.PrivValidatorStateFile())

	// With a lock for each ABCI connection, the mempool takes transactions while a block is verified.
	app := proxy.NewConnSyncLocalClientCreator(&application{
		Application: kvstore.NewInMemoryApplication(), verifier: signed.NewVerifier(),
	})
	return node.NewNode(c, signer, nodeKey, app, node.DefaultGenesisDocProviderFunc(c), config.DefaultDBProvider,
		node.DefaultMetricsProvider(c.Instrumentation), logger)
}

type application struct {
	*kvstore.Application
	verifier *signed.Verifier
}

// FinalizeBlock verifies the signatures. This is the cheapest place that ABCI has: each node comes here once for each
// transaction, with a whole block to batch, whereas CheckTx gets one transaction at a time.
//
// The load has no wrong signature. One would stop the chain, so that it cannot be counted as a transaction.
func (a *application) FinalizeBlock(ctx context.Context, block *abci.RequestFinalizeBlock) (*abci.ResponseFinalizeBlock, error) {
	values := make([][]byte, len(block.Txs))
	for i, tx := range block.Txs {
		_, values[i], _ = bytes.Cut(tx, []byte("="))
	}
	if !a.verifier.All(values) {
		return nil, fmt.Errorf("block %d has a transaction without a valid signature", block.Height)
	}
	return a.Application.FinalizeBlock(ctx, block)
}
