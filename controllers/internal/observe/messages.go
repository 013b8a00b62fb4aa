package observe

import (
	"context"
	"regexp"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/node/chain"
)

var addressPattern = regexp.MustCompile(chain.AddressPrefix + `1[a-z0-9]{58}`)

// abbreviateMessages rewrites what nodes have said for the status, where several such messages share one condition.
func (r *Reader) abbreviateMessages(_ context.Context, o *view.Observation) error {
	for _, v := range o.Pods {
		if v.Node != nil {
			v.Node.Message = abbreviate(o.Validators(), v.Node.Message)
		}
	}
	if o.Chain != nil {
		for i, w := range o.Chain.Status.Warnings {
			o.Chain.Status.Warnings[i].Message = abbreviate(o.Validators(), w.Message)
		}
	}
	return nil
}

// abbreviate replaces each address in a message by the name of its pod, or by its beginning and end.
func abbreviate(vs *view.Validators, message string) string {
	return addressPattern.ReplaceAllStringFunc(message, func(text string) string {
		a, err := chain.ParseAddress(text)
		if err != nil {
			return text
		}
		switch record := vs.History.Of(a); {
		case record.Address != a:
			return text[:9] + "…" + text[len(text)-4:]
		case record.Lost:
			return desired.PodName(vs.Network.Name, record.Ordinal) + " (lost keys)"
		default:
			return desired.PodName(vs.Network.Name, record.Ordinal)
		}
	})
}
