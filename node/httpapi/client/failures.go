package client

import (
	"errors"
	"fmt"
	"net"
	"slices"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/connection"
)

// Errors that only a client of several nodes makes.
var (
	errBehind = errors.New("the node lacks blocks that are final")
	// errNoHistory: the nonce of a transaction is used, and the node does not know by which one.
	errNoHistory = errors.New("another transaction has the nonce of this one, and the node keeps no history that shows which")
	errMayBeSent = errors.New("an earlier request may have been accepted")
	// errMissedLoss: another node has reported a loss (final blocks that a recovery has undone) that this one does not
	// list.
	errMissedLoss = errors.New("the node may still have blocks that a recovery has undone")
)

// ErrTooOld means that a client of [NewFailover] has received a successful answer that does not say which chain and
// losses it is about. The error that wraps it begins with the node's address. It is no refusal of a transaction.
var ErrTooOld = errors.New("answers without the header " + api.HeaderLosses + " or " + api.HeaderGenesisHash +
	": the node is too old, or a proxy removes headers; update the node, or let the proxy pass them")

// otherChainError is an answer of a node that belongs to another chain.
type otherChainError struct {
	address   string
	has, want chain.Hash
	dir       string // the connection directory that names want, or ""
}

func (e *otherChainError) Error() string {
	has, want := e.has.Short(), e.want.Short()
	if has == want { // a later digit is mistyped
		has, want = e.has.String(), e.want.String()
	}
	text := fmt.Sprintf("the node at %s belongs to chain %s, not to chain %s", e.address, has, want)
	if e.dir != "" {
		text += ", which the connection directory " + e.dir + " names"
	}
	return text
}

func isOtherChain(err error) bool {
	_, ok := errors.AsType[*otherChainError](err)
	return ok
}

// Refused reports whether an error is a node's definite answer to the request, which a retry would not change. Other
// errors are temporary: a timeout, a rate limit, a node that is busy or shutting down. A refusal does not prove that a
// transaction was not accepted: see [NotAccepted].
func Refused(err error) bool {
	code := Code(err)
	return code != "" && !passing[code]
}

// Garbled reports whether an error is a successful response that is not an answer to the request, such as a proxy's
// page. It says nothing about a transaction, which should be sent again.
func Garbled(err error) bool {
	strange, ok := errors.AsType[*unexpectedResponse](err)
	return ok && strange.code/100 == 2
}

// Blocked reports whether an error is a proxy's answer that would be the same for a repetition of the request: a redirect
// that cannot be followed, or a limit on its size. It says nothing about a transaction.
func Blocked(err error) bool {
	strange, ok := errors.AsType[*unexpectedResponse](err)
	return ok && strange.concernsRequest()
}

// passing are the codes of temporary errors, after which a retry of the same request may succeed.
var passing = map[string]bool{
	api.CodeTooManyWaiters: true, api.CodeRateLimited: true, api.CodeUnavailable: true, api.CodeShuttingDown: true,
	api.CodeAwaitingGenesis: true, api.CodeTimeout: true, api.CodeInternal: true, string(chain.RefusedPoolFull): true,
}

// NotAccepted reports whether the error of [Client.Put] is a refusal which proves that no node accepted the transaction
// during that call. An earlier call may have delivered it.
func NotAccepted(err error) bool { return Refused(err) && notDelivered(err) }

// notDelivered reports whether the error of one request proves that the request put nothing into the chain's pools.
func notDelivered(err error) bool {
	if e, ok := errors.AsType[*Error](err); ok {
		return isRejection(e.Code) || e.belowMinHeight()
	}
	if e, ok := errors.AsType[*net.OpError](err); ok && e.Op == "dial" {
		return true
	}
	return isOtherChain(err) || connection.IsCertificateError(err)
}

// isRejection reports whether a node sends a code only if it has not taken a transaction. A gateway may send others, such
// as bad_request, after it has passed the request on.
func isRejection(code string) bool {
	switch code {
	case api.CodeUnauthorized, api.CodeReadOnly, api.CodeRateLimited, api.CodeTooManyWaiters, api.CodeAwaitingGenesis:
		return true
	case string(chain.RefusedDuplicate), string(chain.RefusedNonceUsed), string(chain.RefusedExpired):
		return false // a transaction that is pending or final gets these too
	}
	return refusesTransaction(code)
}

// refusesTransaction reports whether a code is about the transaction, and not about the request that has brought it.
func refusesTransaction(code string) bool {
	return slices.Contains(chain.RefusalCodes(), chain.RefusalCode(code))
}

// belowMinHeight reports whether the node has not reached the height that the request asked for.
func (e *Error) belowMinHeight() bool {
	return e.Code == api.CodeUnavailable && e.Details[api.ParamMinHeight] != nil
}

// isBehind reports whether a node lacks blocks that the client has seen.
func isBehind(err error) bool {
	e, ok := errors.AsType[*Error](err)
	return ok && e.belowMinHeight() || errors.Is(err, errBehind)
}

// onlyThisNode reports whether another node may answer, while a retry at this one is pointless.
func onlyThisNode(err error) bool {
	// The cursor is in blocks that a recovery has undone. That holds for the whole chain, so there is no point in
	// waiting for a node that is down.
	if e, ok := errors.AsType[*Error](err); ok && e.Details[api.DetailFirstLostHeight] != nil {
		return false
	}

	switch Code(err) {
	case api.CodePruned, api.CodeTxNotFound, api.CodeBlockNotFound, api.CodeCursorAhead:
		return true
	}
	if strange, ok := errors.AsType[*unexpectedResponse](err); ok {
		return !strange.passes()
	}
	if lacksRoute(err) || errors.Is(err, ErrTooOld) || connection.IsCertificateError(err) {
		return true
	}
	return errors.Is(err, errNoHistory) || errors.Is(err, errMayBeSent) || isOtherChain(err) || errors.Is(err, errMissedLoss)
}

// lacksRoute reports whether a node has answered that it does not know the path or the method.
func lacksRoute(err error) bool {
	return Code(err) == api.CodeNotFound || Code(err) == api.CodeMethodNotAllowed
}

// sameEverywhere reports whether an error ends a call without a request to another node.
func sameEverywhere(err error) bool {
	code := Code(err)
	return code == api.CodeWaitTimeout || code == string(chain.RefusedDuplicate) || errors.Is(err, connection.ErrInvalidToken)
}
