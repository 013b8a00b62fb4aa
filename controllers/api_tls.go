package controllers

import "github.com/posnet/posnet/controllers/desired"

// apiEndpoint is how clients and companions reach the API now. ok is false while that is not known.
func apiEndpoint(o *observation) (endpoint desired.Endpoint, ok bool) {
	return desired.PlainEndpoint(o.net), true
}
