package deliveries

import (
	"cmp"
	"context"
	"fmt"
	"slices"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/parallel"
	"github.com/posnet/posnet/internal/service/delivery"
)

// Backlog is what a webhook may not have delivered when it left the spec.
type Backlog struct {
	// Webhook is its name in the spec, and Claim that of the volume claim that keeps its position.
	Webhook, Claim string
	// From is the first block of which its receiver may lack entries.
	From int64
}

// Message says how to deliver the backlog.
func (b Backlog) Message() string {
	return fmt.Sprintf("webhook %[1]s was removed or renamed while it was behind, so its receiver may lack the entries from "+
		"block %[2]d on: to deliver them, declare it as %[1]s again, or under a name that is still unused with from: %[2]d",
		b.Webhook, b.From)
}

// removedWebhooks are those of the stored status that the spec no longer has.
func removedWebhooks(in *Input) (removed []*target) {
	for _, last := range in.Network.Status.Webhooks {
		isDeclared := slices.ContainsFunc(in.Network.Spec.Webhooks, func(w v1alpha1.WebhookSpec) bool {
			return string(w.Name) == last.Name
		})
		if !isDeclared {
			removed = append(removed, &target{kind: webhook, name: last.Name, last: last})
		}
	}
	return removed
}

// askLastTime gets the reports of removed webhooks, whose pods are about to be deleted.
func (m *Memory) askLastTime(ctx context.Context, pods Pods, removed []*target) {
	reports := parallel.Map(removed, func(d *target) *delivery.Status {
		return ask(ctx, pods, cmp.Or(m.histories[d.component()], &history{}).host)
	})
	for i, d := range removed {
		d.report = reports[i]
	}
}

// backlogs returns those of the removed webhooks that have one. It needs their histories, which [Memory.result] drops.
func (m *Memory) backlogs(in *Input, removed []*target) (backlogs []Backlog) {
	for _, d := range removed {
		h := cmp.Or(m.histories[d.component()], &history{height: d.last.Height})
		spec := cmp.Or(h.webhook, &v1alpha1.WebhookSpec{}) // unknown to an operator that has just started

		delivered, inTrouble := h.height, d.last.State != v1alpha1.DeliveryCurrent
		if d.report != nil {
			delivered = cmp.Or(signed(d.report.Height), delivered)
			inTrouble = inTrouble || d.report.Problem != ""
		}
		from := delivered + 1
		if delivered == 0 {
			from = cmp.Or(spec.From, d.last.From, 1)
		}

		// A healthy webhook may be behind by empty blocks, which do not count.
		needed := m.paidUpTo
		if inTrouble {
			needed = max(needed, in.Height, in.Network.Status.Height)
		}
		if from <= needed && !hasSuccessor(in, spec.URL, from) {
			backlogs = append(backlogs, Backlog{Webhook: d.name, Claim: objectName(in, d), From: from})
		}
	}
	return backlogs
}

// hasSuccessor reports whether a webhook that is new in the spec posts to a URL from a block on.
func hasSuccessor(in *Input, url string, from int64) bool {
	return slices.ContainsFunc(in.Network.Spec.Webhooks, func(w v1alpha1.WebhookSpec) bool {
		isNew := named(in.Network.Status.Webhooks, string(w.Name)).Name == ""
		return isNew && w.URL == url && w.From > 0 && w.From <= from
	})
}
