package integration

import (
	"encoding/hex"
	"fmt"
	"net/http"
	"slices"
	"testing"
	"time"

	"github.com/posnet/posnet/node"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/httpapi/connection"
	"github.com/posnet/posnet/node/recovery"
)

// signPayment returns a payment of the faucet.
func (network haltedNet) signPayment(nonce, amount uint64) (id chain.Hash, raw []byte) {
	tx := network.oneUnit()
	tx.From, tx.Nonce, tx.Amount = network.faucet.Public(), nonce, amount
	return tx.ID(), chain.SignTx(network.genesis.Hash(), &tx, network.faucet.Sign)
}

// submit sends a payment once, and does not wait.
func (network haltedNet) submit(i int, nonce, amount uint64) chain.Hash {
	network.t.Helper()
	id, raw := network.signPayment(nonce, amount)
	_, err := network.ask(i).Put(network.t.Context(), raw, 0)
	network.must(err)
	return id
}

// becomesFinal waits for a transaction without sending it again.
func (network haltedNet) becomesFinal(i int, id chain.Hash) *api.Transaction {
	network.t.Helper()
	var tx *api.Transaction
	network.eventually("the transaction is final", func() bool {
		var err error
		tx, err = network.ask(i).Transaction(network.t.Context(), id)
		return err == nil && tx.Status == api.Final
	})
	return tx
}

// planHeir plans a loss in which a follower takes over from the only validator.
func (network haltedNet) planHeir(heir, lost int) (*recovery.List, func(*node.Config)) {
	network.t.Helper()
	replacement := recovery.Replacement{
		Lost: network.address(lost), Address: network.address(heir), Keys: network.owners[heir].registration.Keys,
	}
	return network.planFrom(recovery.Request{Replace: []recovery.Replacement{replacement}, AcceptLoss: true, Skip: 20}, heir)
}

// listsLosses checks the status and the header of a node.
func (network haltedNet) listsLosses(i int, records ...*recovery.Record) {
	network.t.Helper()
	var want api.Losses
	for _, r := range records {
		want = append(want, api.Loss{Recovery: r.ID, FirstHeight: r.Height, EmptyUntil: r.EmptyUntil})
	}
	if got := network.status(i).Losses; !slices.Equal(got, want) {
		network.t.Errorf("node %d lists the losses %+v, want %+v", i, got, want)
	}

	response, err := http.Get("http://" + network.apiAddress(i) + "/ping")
	network.must(err)
	defer response.Body.Close()
	if got := response.Header.Get(api.HeaderLosses); got != want.Mark().String() {
		network.t.Errorf("node %d sends the mark %q, want %s", i, got, want.Mark())
	}
}

// reportsNoOutcome checks a stale node that has the faucet's first payment in a lost block.
func (network haltedNet) reportsNoOutcome(i int, list *recovery.List) {
	network.t.Helper()
	network.warning(i, api.WarningRecoveryDiffers)
	id, raw := network.signPayment(1, 1)
	rivalID, rival := network.signPayment(1, 2)

	for _, request := range [][3]string{
		{http.MethodGet, "/transactions/" + id.String()},
		{http.MethodGet, "/transactions/" + id.String() + "?wait=final"},
		{http.MethodGet, "/transactions/" + id.String() + "/proof"},
		{http.MethodPut, "/transactions/" + id.String(), fmt.Sprintf(`{"transaction":"%x"}`, raw)},
		{http.MethodPut, "/transactions/" + rivalID.String(), fmt.Sprintf(`{"transaction":"%x"}`, rival)},
		{http.MethodPut, "/transactions", `{"transactions":["` + hex.EncodeToString(raw) + `"]}`},
		{http.MethodPost, "/transaction/create", fmt.Sprintf(`{"transaction":"%x"}`, raw)},
	} {
		status, text := network.request(i, request[0], request[1], request[2])
		if status != http.StatusServiceUnavailable {
			network.t.Errorf("%s %s: %d %s", request[0], request[1], status, text)
		}
		mustContain(network.t, text, "lacks the recovery "+list.Fingerprint().Short())
	}
	network.readsBooks(i)
}

func TestNodesNameEachOfTwoLossesAndAStaleOneReportsNoOutcome(t *testing.T) {
	t.Parallel()
	const validator, heir, stale, secondHeir = 0, 1, 2, 3
	network := haltedNet{newPrivateNet(t, 1, 3, nil)}
	ctx := t.Context()
	for _, i := range []int{validator, heir, stale} {
		network.run(i, notPrivate)
	}
	network.reaches(heir, 2)
	network.stop(heir)
	lost := network.submit(validator, 1, 1)
	network.becomesFinal(stale, lost)
	read := network.readsBooks(stale)
	network.stop(stale)
	network.stop(validator)

	// The payment waits at the heir, which cannot know what the lost blocks have made of it.
	network.run(heir, notPrivate)
	network.submit(heir, 1, 1)
	first, adoptFirst := network.planHeir(heir, validator)
	network.run(secondHeir, notPrivate, adoptFirst)
	network.listsLosses(secondHeir)
	network.adoptLive(heir, first)
	network.recovers(heir, first)
	network.listsLosses(heir, first.Newest())

	firstLost := first.Newest().Height
	_, err := network.ask(heir).Transaction(ctx, lost)
	mustContain(t, fmt.Sprint(err), fmt.Sprintf("the first lost height %d on", firstLost))
	network.reaches(heir, max(read.Height, first.Newest().EmptyUntil))
	_, err = network.ask(heir).Entries(ctx, api.EntryQuery{Cursor: read.Next, BlockHash: read.BlockHash})
	if client.Code(err) != api.CodeCursorAhead {
		t.Errorf("the cursor of a lost block gives %v", err)
	}
	mustContain(t, fmt.Sprint(err), fmt.Sprintf("the first lost height is %d:", firstLost))

	network.run(stale, notPrivate)
	network.reportsNoOutcome(stale, first)
	network.stop(stale)

	network.restartAll([]int{secondHeir}, notPrivate)
	network.reaches(secondHeir, first.Newest().EmptyUntil+1)
	network.stop(heir)
	network.restartAll([]int{secondHeir}, notPrivate)
	second, adoptSecond := network.planHeir(secondHeir, heir)
	network.restartAll([]int{secondHeir}, notPrivate, adoptSecond)

	repeated := network.becomesFinal(secondHeir, network.submit(secondHeir, 1, 1))
	if last := second.Newest().EmptyUntil; repeated.Height <= last {
		t.Errorf("the payment is in block %d, and the blocks up to %d must be empty", repeated.Height, last)
	}
	network.listsLosses(secondHeir, second.Path()...)
}

// The validator cannot tell whether its seed has continued the real chain, rehearses, or lies. The client's list decides.
func TestAValidatorThatLacksTheRecoveryOfItsSeedYieldsToItAndStopsNoPayment(t *testing.T) {
	t.Parallel()
	const validator, heir = 0, 1
	network := haltedNet{newPrivateNet(t, 1, 1, nil)}
	network.run(validator, notPrivate)
	network.run(heir, notPrivate)
	network.reaches(heir, 2)
	network.stop(validator)

	network.restartAll([]int{heir}, notPrivate)
	list, _ := network.planHeir(heir, validator)
	network.adoptLive(heir, list)
	network.recovers(heir, list)
	network.run(validator, notPrivate, network.seed(heir))
	network.warning(validator, api.WarningRecoveryDiffers)

	id, raw := network.signPayment(1, 1)
	payAt := func(addresses ...string) {
		c, err := client.NewFailover(nil, addresses...)
		network.must(err)
		defer c.Close()
		c.Token = privateToken
		ctx := connection.WithFirstTimeout(t.Context(), time.Minute)
		network.eventually("the payment is final", func() bool {
			outcome, err := c.Put(ctx, raw, time.Second)
			return err == nil && outcome.Status == api.OutcomeFinal
		})
	}
	old, recovered := "http://"+network.apiAddress(validator), "http://"+network.apiAddress(heir)

	payAt(old)
	if _, err := network.ask(heir).Transaction(t.Context(), id); client.Code(err) != api.CodeTxNotFound {
		t.Fatalf("the recovered node answers %v for a payment of the other branch, want %s", err, api.CodeTxNotFound)
	}

	payAt(old, recovered)
	if tx, err := network.ask(heir).Transaction(t.Context(), id); err != nil || tx.Status != api.Final {
		t.Errorf("the client has reported the payment as final, and the recovered node answers %+v, %v", tx, err)
	}
}

func TestPaymentsThatOneSurvivorAcceptedDuringTheHaltBecomeFinalAfterALiveAdoption(t *testing.T) {
	skipIfShort(t)
	t.Parallel()
	const lost = 2
	survivors := []int{0, 1}
	network := haltedNet{newPrivateNet(t, 3, 0, func(p *chain.Params) { p.MaxIdle = chain.DefaultParams().MaxIdle })}
	for i := range 3 {
		network.run(i, notPrivate)
	}
	network.commit(0, network.faucet, network.oneUnit())
	network.follows(1, 0)
	network.stop(lost)
	network.restartAll(survivors, notPrivate)

	network.submit(0, 2, 1)
	last := network.submit(0, 3, 1)
	list, adopt := network.planFrom(recovery.Request{Drop: []chain.Address{network.address(lost)}}, survivors...)
	network.adoptLive(0, list)
	network.restartAll([]int{1}, notPrivate, adopt)

	network.becomesFinal(1, last)
	network.listsLosses(1)
}
