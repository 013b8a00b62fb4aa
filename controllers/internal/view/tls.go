package view

import "github.com/posnet/posnet/controllers/internal/apitls"

// TLS is what a reconcile has found about the TLS of the API.
type TLS struct {
	Observed   bool // false if the reconcile has ended before
	Mounted    bool // a pod or the pod template has the certificate
	Everywhere bool // all of them have it, and keep it
	Obsolete   bool // the objects of an earlier spec.api.tlsSecret are no longer needed

	Plan   apitls.Plan
	Report apitls.Report
}
