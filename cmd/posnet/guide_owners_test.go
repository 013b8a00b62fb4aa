//go:build !race || full

package main

import (
	"strings"
	"testing"
)

func TestANewcomerToAPrivateChainRunsTheFirstExample(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("starts two nodes")
	}
	founder, newcomer := newHost(t), newHost(t)
	useToken := lineFrom(t, "owners.md", "export POSNET_API_TOKEN_FILE")

	create, flags, _ := strings.Cut(blockWith(t, "owners.md", "--live-dir live --owner acme"), "posnet node")
	founder.run(create)
	founder.start("posnet node" + flags)
	founder.profile = useToken
	founder.awaitBlock()
	founder.run(lineFrom(t, "owners.md", "posnet invite"))

	newcomer.run("cp " + founder.dir + "/trade.yaml .")
	newcomer.start(lineFrom(t, "owners.md", "posnet node --invitation"))
	peerID := newcomer.repeat("posnet query node -o json | jq -er .peerID")
	address := newcomer.run("posnet query node -o json | jq -er .address")

	filled := strings.NewReplacer("12D3KooW…", peerID, "ADDRESS", address, "AMOUNT", "4001")
	founder.run(filled.Replace(lineFrom(t, "owners.md", "mkdir -p live")))
	founder.run(filled.Replace(lineFrom(t, "owners.md", "posnet tx transfer ADDRESS AMOUNT --once stake-of-initech")))

	newcomer.profile = useToken
	newcomer.awaitBlock()
	newcomer.repeat(lineFrom(t, "owners.md", "posnet tx stake"))
	newcomer.runsTheExample(founder.dir + "/posnet-data/account.pem")
}

func TestOwnersWhoBeginTogetherRunTheFirstExample(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("starts two nodes")
	}
	const page = "owners.md"
	initech, globex := newHost(t), newHost(t)
	asGlobex := strings.NewReplacer("initech", "globex")

	identity := lineFrom(t, page, "posnet init --data-dir n0")
	initech.run(identity + "\ncp initech.json " + globex.dir)
	globex.run(asGlobex.Replace(identity) + "\ncp globex.json " + initech.dir)

	// On the page, Globex has four pods. Here its one node gets the same share, so that both owners must vote.
	create := strings.Replace(blockWith(t, page, "posnet genesis create --time"), "globex.json=1000", "globex.json=4000", 1)
	if ours, theirs := initech.run(create), globex.run(create); ours != theirs {
		t.Fatalf("the owners see different fingerprints:\n%s\n%s", ours, theirs)
	}

	node := lineFrom(t, page, "posnet node --data-dir")
	initech.start(node)
	globex.start(asGlobex.Replace(node))
	initech.profile = "export POSNET_API_TOKEN_FILE=n0/api-tokens"
	initech.runsTheExample("n0/account.pem")
}
