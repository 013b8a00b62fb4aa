package api

import (
	"cmp"
	"maps"
	"slices"

	"github.com/posnet/posnet/node/chain"
)

// ErrorBody is the content of every error answer.
type ErrorBody struct {
	Code    ErrorCode      `json:"code"`
	Message string         `json:"message"`
	Details map[string]any `json:"details,omitempty"`
}

// The codes of the API itself. A refused transaction has its
// [chain.RefusalCode] as code.
const (
	CodeBadRequest       = "bad_request"
	CodeBadParameter     = "bad_parameter"
	CodeBodyTooLarge     = "body_too_large"
	CodeUnauthorized     = "unauthorized"
	CodeReadOnly         = "read_only"
	CodeHTTPSRequired    = "https_required"
	CodeNotFound         = "not_found"
	CodeMethodNotAllowed = "method_not_allowed"
	CodeBlockNotFound    = "block_not_found"
	CodePruned           = "pruned"
	CodeOtherChain       = "other_chain"
	CodeCursorAhead      = "cursor_ahead"
	CodeTxNotFound       = "tx_not_found"
	CodeAssetNotFound    = "asset_not_found"
	CodeNoGenesis        = "no_genesis"
	CodeNoCeremony       = "no_ceremony"
	CodeWaitTimeout      = "wait_timeout"
	CodeRateLimited      = "rate_limited"
	CodeTooManyWaiters   = "too_many_waiters"
	CodeAwaitingGenesis  = "awaiting_genesis"
	CodeShuttingDown     = "shutting_down"
	CodeUnavailable      = "unavailable"
	CodeTimeout          = "timeout"
	CodeInternal         = "internal"
)

// The details of a refused transaction, in [ErrorBody].Details.
const (
	DetailMissing = "missing" // a list of [MissingApprovals]
	DetailPart    = "part"    // the position of the refused part in its deal, from 0
	DetailPaidAt  = "paidAt"  // the height of the block that has paid the invoice of that part
)

// StatusOf is the HTTP status that each code is served with. The table in
// openapi.yaml has the same, which a test checks.
func StatusOf(code string) int { return cmp.Or(statuses[code], 500) }

// Codes lists every code, in no order.
func Codes() []string { return slices.Collect(maps.Keys(statuses)) }

var statuses = map[string]int{
	string(chain.RefusedMalformed):    400,
	string(chain.RefusedUnknownKind):  400,
	string(chain.RefusedTooLarge):     413,
	string(chain.RefusedSignature):    422,
	string(chain.RefusedBalance):      422,
	string(chain.RefusedFee):          422,
	string(chain.RefusedExpired):      422,
	string(chain.RefusedNotValidator): 422,
	string(chain.RefusedBadKey):       422,
	string(chain.RefusedBadProof):     422,
	string(chain.RefusedSupply):       422,
	string(chain.RefusedLast):         422,
	string(chain.RefusedNoEntry):      422,
	string(chain.RefusedNotEntitled):  422,
	string(chain.RefusedBadParams):    422,
	string(chain.RefusedNotAgreed):    422,
	string(chain.RefusedNoAsset):      422,
	string(chain.RefusedFrozen):       422,
	string(chain.RefusedInvoicePaid):  422,
	string(chain.RefusedNonceUsed):    409,
	string(chain.RefusedNonceGap):     409,
	string(chain.RefusedDuplicate):    409,
	string(chain.RefusedRegistered):   409,
	string(chain.RefusedKeyInUse):     409,
	string(chain.RefusedPoolFull):     503,

	CodeBadRequest: 400, CodeBadParameter: 400, CodeBodyTooLarge: 413, CodeUnauthorized: 401, CodeReadOnly: 403,
	CodeNotFound: 404, CodeBlockNotFound: 404, CodeTxNotFound: 404, CodeNoGenesis: 404, CodeNoCeremony: 404,
	CodeAssetNotFound: 404, CodeMethodNotAllowed: 405, CodeWaitTimeout: 408, CodeOtherChain: 409, CodeCursorAhead: 409,
	CodePruned: 410, CodeHTTPSRequired: 426, CodeRateLimited: 429,
	CodeAwaitingGenesis: 503, CodeTooManyWaiters: 503, CodeShuttingDown: 503, CodeUnavailable: 503,
	CodeTimeout: 504, CodeInternal: 500,
}
