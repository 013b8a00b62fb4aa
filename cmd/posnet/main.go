// Command posnet is a node of a proof-of-stake network and the tools around it: keys, transactions, queries, and whole networks
// on this machine.
//
// Each command is in a package below internal; internal/commands lists them all. What they share with posnet-lab is in cli.
package main

import (
	"os"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/cmd/posnet/internal/commands"
	"github.com/posnet/posnet/cmd/posnet/internal/plugin"
)

func main() { cli.Main(plugin.Select(os.Args[0], commands.New)) }
