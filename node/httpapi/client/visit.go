package client

import (
	"context"
	"errors"
	"fmt"
	"maps"
	"net/http"
	"net/url"
	"slices"
	"strconv"
	"strings"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// visit is one attempt of a failover client (see [NewFailover]) at one of its nodes. It decides whether the node's
// answer counts, that is, may be returned to the caller. An answer does not count if the node belongs to another chain,
// is behind a height that the client has seen, or has missed a loss: a recovery that has undone final blocks. A nil
// visit, that of a client of one node, accepts every answer.
type visit struct {
	failover  *failover
	node      *endpoint
	minHeight uint64 // the highest height that the client had seen when the attempt began

	described bool   // the answer had the headers that describe the node; earlier releases send none
	unsynced  bool   // the node is catching up or cut off
	height    uint64 // the node's final height

	lossMark *api.LossMark // identifies the losses that the node knows of; nil: it has sent no such header
}

// client returns a client of this node with the settings of c.
func (v *visit) client(c *Client) *Client {
	return &Client{
		MaxAnswer: c.MaxAnswer, UserAgent: c.UserAgent, Token: c.Token, token: c.token, record: c.record,
		base: v.node.base, user: v.node.user, http: c.http, visit: v, Warn: c.Warn,
	}
}

// withoutHeight are the paths whose answers do not depend on blocks.
var withoutHeight = map[string]bool{"/ping/": true, "/node": true, "/node/attest": true, "/genesis": true, "/peers": true}

// withMinHeight adds the parameter minHeight to a query, which makes the node wait until it has the blocks that the
// client has seen. That keeps an answer after a failover from being older than an earlier one.
func (v *visit) withMinHeight(path string, query url.Values) url.Values {
	if v == nil || v.minHeight == 0 || withoutHeight[path] {
		return query
	}
	with := url.Values{api.ParamMinHeight: {strconv.FormatUint(v.minHeight, 10)}}
	maps.Copy(with, query)
	return with
}

func refusesMinHeight(err error) bool {
	e, ok := errors.AsType[*Error](err)
	return ok && e.Code == api.CodeBadParameter && strings.HasPrefix(e.Message, api.ParamMinHeight+": unknown parameter")
}

// readHeaders records what a response says about its node, and fails if that belongs to another chain.
func (v *visit) readHeaders(h http.Header, warn func(string)) error {
	if v == nil {
		return nil
	}
	v.node.silence.end()

	var genesis chain.Hash
	v.described = genesis.UnmarshalText([]byte(h.Get(api.HeaderGenesisHash))) == nil
	if !v.described {
		return nil
	}
	if err := v.failover.checkChain(v.node, genesis); err != nil {
		return err
	}

	v.unsynced = h.Get(api.HeaderSynced) == "false"
	v.height, _ = strconv.ParseUint(h.Get(api.HeaderFinalHeight), 10, 64) // 0 if a proxy has removed it
	if mark, err := api.ParseLossMark(h.Get(api.HeaderLosses)); err == nil {
		v.lossMark = &mark
		v.warnOfTwoBranches(warn) // first: it compares with the newest known mark, which noteLosses may replace
		v.failover.noteLosses(mark, v.node)
	} else {
		v.failover.unmarked.Store(true)
	}
	return nil
}

// verify checks what the node has returned: an answer, or the error failure. It returns an error if that must be
// ignored, because the node is of another chain, has missed a loss or is behind. It returns nil otherwise, also for a
// failure that is no answer at all, such as a timeout.
func (v *visit) verify(ctx context.Context, node *Client, answer any, failure error) error {
	// A node that is behind is normally retried. One that has missed a loss may never catch up, so report the loss.
	if isBehind(failure) && v.lossMark != nil && v.missesLoss() {
		return fmt.Errorf("%w: %w", v.missedLoss(), failure)
	}

	answered := failure == nil || errors.Is(failure, errNoHistory) || Refused(failure) && Code(failure) != api.CodeNoGenesis
	if !answered {
		return nil
	}
	if !v.described {
		if err := v.verifyChain(ctx, node, answer, failure); err != nil {
			return err
		}
	}
	if v.missesLoss() {
		return v.missedLoss()
	}
	if failure != nil {
		return nil //nolint:nilerr // the refusal counts
	}

	height, known := heightOf(answer)
	if known && height < v.minHeight && !settlesPayment(answer) {
		return fmt.Errorf("%s is at block %d, and block %d is final: %w", node.Address(), height, v.minHeight, errBehind)
	}
	v.failover.raise(max(height, v.height))
	return nil
}

// verifyChain checks the chain of a node that sends no genesis hash in its headers, as those of earlier releases do.
// Unless the answer has the hash, it asks for the node's status the first time. It asks again after "expired" or
// "replaced": those let the caller sign the payment again, which would pay twice if the answer came from another chain.
// It also asks again after a page without a cursor.
func (v *visit) verifyChain(ctx context.Context, node *Client, answer any, failure error) error {
	genesis, named := genesisOf(answer, failure)
	if !named {
		outcome, _ := answer.(*api.Outcome)
		endsPayment := outcome != nil && (outcome.Status == api.OutcomeExpired || outcome.Status == api.OutcomeReplaced)
		if v.failover.chain.Load() == nil || v.node.verified.Load() && !endsPayment && !lacksPosition(answer) {
			return nil
		}

		var status api.Status
		if err := node.exchange(ctx, http.MethodGet, "/status", nil, nil, &status); err != nil {
			return fmt.Errorf("check the chain of the node: %v", err) // without its code, which is not about this request
		}
		if status.GenesisHash.IsZero() {
			return &unexpectedResponse{address: node.Address(), code: http.StatusOK, text: "GET /status without a genesis hash"}
		}
		genesis = status.GenesisHash
	}

	err := v.failover.checkChain(v.node, genesis)
	v.node.verified.Store(err == nil)
	return err
}

// lacksPosition reports whether an answer is a page without the cursor at which to continue. That suggests that it is
// not from a node: unrelated JSON from a proxy decodes to such a page.
func lacksPosition(answer any) bool {
	switch page := answer.(type) {
	case *api.EventPage:
		return page != nil && page.Next == ""
	case *entryPageJSON:
		return page != nil && page.Next == ""
	}
	return false
}

// mayBeCutOff reports whether the answer to a long poll suggests that the node is cut off from the network: it is not
// synced, or what the caller waits for has not happened there. The next request then goes to another node.
func (v *visit) mayBeCutOff(answer any) bool {
	switch a := answer.(type) {
	case *api.Outcome:
		return a.Status == api.OutcomePending
	case *api.BatchOutcomes:
		return v.unsynced || onlyWaits(a)
	case *api.EventPage:
		return v.unsynced || !v.described && len(a.Events) == 0
	}
	return v.unsynced
}

// genesisOf is the chain that an answer names, if it does.
func genesisOf(answer any, failure error) (genesis chain.Hash, ok bool) {
	if failure != nil {
		return genesis, false
	}
	switch a := answer.(type) {
	case *genesisFile:
		genesis = a.parsed.Hash()
	case *api.Status:
		genesis = a.GenesisHash
	}
	return genesis, !genesis.IsZero()
}

// heightOf is the final height that an answer is of, if it has one.
func heightOf(answer any) (height uint64, ok bool) {
	switch a := answer.(type) {
	case *api.Account:
		return a.Height, true
	case *api.StakeOfAccount:
		return a.Height, true
	case *api.HistoryPage:
		return a.Height, true
	case *api.BalancePage:
		return a.Height, true
	case *api.Asset:
		return a.Height, true
	case *api.Ticket:
		return a.Height, true
	case *api.TicketBatch:
		return a.Account.Height, true
	case *api.BatchOutcomes:
		return a.Height, true
	case *api.Rules:
		return a.Height, true
	case *api.Status:
		return a.Height, true
	case *api.Outcome:
		return a.Height, true
	case *api.Transaction:
		return a.Height, a.Status == api.Final
	}
	return 0, false
}

// independentOfBlocks reports whether an answer is the same whichever blocks the node has.
func independentOfBlocks(answer any) bool {
	switch answer.(type) {
	case *genesisFile, *api.Node, *api.Pong, *chain.Attestation:
		return true
	}
	return false
}

// settlesPayment reports whether an answer says how a transaction has ended. Later blocks cannot change that, only a
// loss can, so such an answer counts even from a node that is below the height that the client has seen.
func settlesPayment(answer any) bool {
	switch a := answer.(type) {
	case *api.Outcome:
		return a.Status != api.OutcomePending
	case *api.Ticket:
		return a.Status == api.TicketUsed
	case *api.Transaction:
		return a.Status == api.Final
	}
	return false
}

// hasFinalOutcome reports whether an answer is a batch with a final transaction.
func hasFinalOutcome(answer any) bool {
	batch, isBatch := answer.(*api.BatchOutcomes)
	return isBatch && slices.ContainsFunc(batch.Outcomes, func(o api.BatchOutcome) bool { return o.Status == api.OutcomeFinal })
}
