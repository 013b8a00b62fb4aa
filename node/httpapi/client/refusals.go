package client

import (
	"encoding/json"
	"errors"

	"github.com/posnet/posnet/node/httpapi/api"
)

// MissingApprovals returns the accounts that have not agreed to a refused transaction; nil for any other error.
func MissingApprovals(err error) []api.MissingApprovals {
	missing, _ := detail[[]api.MissingApprovals](err, api.DetailMissing)
	return missing
}

// RefusedPart returns the position, from 0, of the part for which a deal was refused; false if the error names none.
func RefusedPart(err error) (index int, ok bool) {
	index, ok = detail[int](err, api.DetailPart)
	return index, ok && index >= 0
}

// PaidAt returns the height of the block that has paid the invoice for which a transaction was refused; false for any
// other error. If [Client.Put] says so, the transaction is not final, and never can be. [RefusedPart] names the payment.
func PaidAt(err error) (height uint64, ok bool) { return detail[uint64](err, api.DetailPaidAt) }

// detail returns a detail of an error of the API, if that has it in the expected form.
func detail[T any](err error, name string) (value T, ok bool) {
	answer, ok := errors.AsType[*Error](err)
	if !ok || answer.Details[name] == nil {
		return value, false
	}

	var decoded T
	encoded, err := json.Marshal(answer.Details[name])
	if err != nil || json.Unmarshal(encoded, &decoded) != nil {
		return value, false
	}
	return decoded, true
}
