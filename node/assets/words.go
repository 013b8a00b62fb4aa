package assets

import (
	"fmt"

	"github.com/posnet/posnet/node/httpapi/api"
)

// Powers says what the issuer of an asset can do to the holdings of others.
func Powers(control api.Control) string {
	switch control {
	case api.ControlNone:
		return "the issuer can neither freeze a holding nor take from it"
	case api.ControlFreeze:
		return "the issuer can freeze any holding, and take from it without the holder's consent"
	case api.ControlAllowlist:
		return "only accounts that the issuer has unfrozen can hold the asset; " +
			"the issuer can freeze any holding, and take from it without the holder's consent"
	}
	return fmt.Sprintf("the control %q is unknown to this release", control)
}

// Thresholds says how many keys of an account must approve.
func Thresholds(keys *api.Keys) string {
	return fmt.Sprintf("%d of %d to pay, %d to change keys, issue or mint", keys.Pay, len(keys.Keys), keys.Admin)
}
