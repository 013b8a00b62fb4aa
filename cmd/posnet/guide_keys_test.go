//go:build !race || full

package main

import (
	"context"
	"fmt"
	"testing"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/process"
)

func TestAnIssuersKeyAndAValidatorAreReplacedAsTheGuideSays(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("starts a devnet")
	}
	const page = "lost-keys.md"
	typed := shellOnDevnet(t)
	run := func(script string) string {
		t.Helper()
		out, err := typed(script).CombinedOutput()
		if err != nil {
			t.Fatalf("%s\nprinted %s\n%v", script, out, err)
		}
		return string(out)
	}
	await := func(script string) {
		t.Helper()
		if err := process.Poll(t.Context(), patience, func(context.Context) error { return typed(script).Run() }); err != nil {
			t.Fatalf("%s: %v", script, err)
		}
	}

	run("cp net/faucet.pem old.pem; posnet tx issue EURB --key-file old.pem --wait -o json | jq -r .asset > asset")
	run(blockWith(t, page, "--key-file old.pem"))
	const mint = `posnet tx transfer net/treasury.pem 5 --asset "$(cat asset)" --for old.pem --wait --key-file `
	clitest.Shows(t, run("! "+mint+"old.pem && "+mint+"new.pem && posnet query balances net/treasury.pem"), "5.00")

	const inSet = `posnet query stake %s/account.pem | grep 'validator  *%s'`
	const names = "STAKE=25 OLD=net/n1/account.pem\n"
	runsOn(t, typed("exec posnet node --ip 127.0.0.1 --data-dir successor --genesis net/genesis.json "+
		"--api-port 8060 --node-port 8020 --private-port 9474 --peers 127.0.0.1:8050"))
	run("cp net/n1/account.pem owner.pem; posnet tx transfer owner.pem 30 --asset POS --key-file net/treasury.pem --wait")
	run(names + blockWith(t, page, "posnet tx register"))
	await(fmt.Sprintf(inSet, "successor", "in the set"))
	run(names + blockWith(t, page, "posnet tx unstake"))
	await(fmt.Sprintf(inSet, "net/n1", "not in the set"))
	run(mint + "new.pem")
}
