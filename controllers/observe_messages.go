package controllers

import (
	"context"
	"regexp"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
)

var addressPattern = regexp.MustCompile(chain.AddressPrefix + `1[a-z0-9]{58}`)

// abbreviateMessages rewrites what nodes have said for the status, where several such messages share one condition.
func (*Reconciler) abbreviateMessages(_ context.Context, o *observation) error {
	for _, v := range o.pods {
		if v.node != nil {
			v.node.Message = o.abbreviate(v.node.Message)
		}
	}
	if o.chain != nil {
		for i, w := range o.chain.status.Warnings {
			o.chain.status.Warnings[i].Message = o.abbreviate(w.Message)
		}
	}
	return nil
}

// abbreviate replaces each address in a message by the name of its pod, or by its beginning and end.
func (o *observation) abbreviate(message string) string {
	return addressPattern.ReplaceAllStringFunc(message, func(text string) string {
		a, err := chain.ParseAddress(text)
		if err != nil {
			return text
		}
		switch record := o.history.of(a); {
		case record.Address != a:
			return text[:9] + "…" + text[len(text)-4:]
		case record.Lost:
			return desired.PodName(o.net.Name, record.Ordinal) + " (lost keys)"
		default:
			return desired.PodName(o.net.Name, record.Ordinal)
		}
	})
}

// validatorName is how messages call a validator: by the ordinal of its pod if it has or had one, else by its address.
func (o *observation) validatorName(a chain.Address) string {
	switch record := o.history.of(a); {
	case record.Address != a:
		return "validator " + a.String()
	case record.Lost:
		return "the lost " + policy.Names([]int32{record.Ordinal})
	default:
		return policy.Names([]int32{record.Ordinal})
	}
}
