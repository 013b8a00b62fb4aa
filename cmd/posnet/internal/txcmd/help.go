package txcmd

import "github.com/posnet/posnet/cmd/posnet/cli"

const txDescription = `Pay POS or another asset: sign on this machine, and send to a node. With --once NAME, repeating a command
never pays twice. A key file, or a name in the --address-book, can stand for an address. POSNET_ASSET sets the asset to pay.

Exit codes:
  0  final (with --wait=false, or without --once and --wait: accepted by a node)
  1  refused, not sent or cancelled; also if the invoice is already paid
  3  the outcome is unknown: repeat the command if it has --once, or else run 'posnet tx resume --wait'
  4  it failed and can never become final: repeat the command to pay again`

const txExamples = `  posnet tx transfer mill.pem 420.50 --asset EURB.812.3 --once invoice-17 --memo invoice-17 --key-file acme.pem --wait

  # two people approve a payment of their company
  posnet tx transfer mill.pem 70 --asset EURB.812.3 --once invoice-18 --memo invoice-18 --for acme.pem \
    --key-file alice.pem --out 18.json
  posnet tx approve 18.json --key-file bob.pem --wait`

// flagGroups are the sections in the help of 'posnet tx' and its subcommands. A command's own flags come first.
var flagGroups = []cli.FlagGroup{
	{},
	{Title: "Payment", Names: []string{"once", "wait", "memo", "again"}},
	{Title: "Account", Names: []string{"key-file", "for", "address-book", "signer", "signer-command"}},
	{Title: "Approval", Names: []string{"desk", "out", "whole"}},
	{Title: "Advanced", Names: []string{"fee", "valid-until", "memo-hex", "nonce", "ticket", "insist", "outbox"}},
	{Title: "Connection", Names: []string{"node", "timeout", "genesis-hash", "min-height"}},
	{Title: "Output", Names: []string{"output", "help"}},
}
