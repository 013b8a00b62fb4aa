package httpapi

import (
	"encoding/json"
	"fmt"

	"github.com/posnet/posnet/node/chain"
)

// rawApproval is api.Approval before its values are read.
type rawApproval struct{ Account, Key, Signature json.RawMessage }

// approvalLimit is the limit of the only list in a transaction's JSON.
var approvalLimit = listLimit{most: chain.MaxApprovals, refusal: func() error {
	return malformed("approvals: at most %d are allowed, and a transaction has no other list", chain.MaxApprovals)
}}

// readApprovals reads approvals, and sorts them as their encoding requires.
func readApprovals(given []rawApproval) (approvals []chain.Approval, err error) {
	for i, raw := range given {
		approval, err := raw.read(fmt.Sprintf("approvals[%d].", i))
		if err != nil {
			return nil, err
		}
		approvals = append(approvals, approval)
	}

	chain.SortApprovals(approvals)
	return approvals, nil
}

// read reads the values. Its errors name the field after a prefix.
func (r *rawApproval) read(prefix string) (approval chain.Approval, err error) {
	for _, f := range []struct {
		name string
		raw  json.RawMessage
		into any
	}{
		{"account", r.Account, &approval.Account},
		{"key", r.Key, &approval.Key},
		{"signature", r.Signature, &approval.Signature},
	} {
		if f.raw == nil {
			return approval, malformed("%s is missing", prefix+f.name)
		}
		if err := readField(prefix+f.name, f.raw, f.into); err != nil {
			return approval, err
		}
	}
	return approval, nil
}
