package request

import "github.com/posnet/posnet/node/settlement"

// IsLoneDeal reports whether the request is one deal of a run under that deal's name, as --out writes it without --whole.
// A nameless transaction with such a name counts as one.
func (r *Request) IsLoneDeal() bool {
	run, _, namesDeal := settlement.PayrollOf(r.name)
	switch {
	case !namesDeal || r.files[0].Name != r.name || r.IsCancellation():
		return false
	case r.hasField():
		return settlement.IsDealOfRun(&r.files[0].Tx)
	}
	return run == settlement.VisibleName(run) // "Order #1" was never a deal
}
