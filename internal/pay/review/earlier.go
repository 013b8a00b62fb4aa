package review

import (
	"time"

	"github.com/posnet/posnet/node/httpapi/api"
)

// PaidEarlier says that a payment was final before the command ran. at is the time of its block, or nil.
func PaidEarlier(at *api.Time) string {
	if at == nil {
		return "already paid; this run paid nothing"
	}
	return "already paid on " + at.UTC().Format(time.DateTime) + " UTC; this run paid nothing"
}
