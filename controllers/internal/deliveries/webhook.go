package deliveries

import (
	"cmp"
	"context"
	"encoding/base64"
	"strconv"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/companion"
	"github.com/posnet/posnet/node/httpapi/api"
)

// The annotations of a claim, which never change.
const (
	// fromAnnotation is the block at which the webhook begins if the spec names none.
	fromAnnotation = v1alpha1.Group + "/from"
	// resumeAnnotation is set if the claim replaces a lost one. The webhook begins at that block, whatever the spec names.
	resumeAnnotation = v1alpha1.Group + "/resume-from"
	// lossesAnnotation names the losses from before the receiver's first entry: see [knownLosses]. It is missing if it would
	// have no effect, and on the claims of release 0.5.0.
	lossesAnnotation = v1alpha1.Group + "/known-losses"
)

// objectName is the name of the Deployment of a delivery, and of the claim and the generated Secret of a webhook.
func objectName(in *Input, d *target) string {
	return companion.ObjectName(in.Network.Name, d.component())
}

// defaultFrom is the block at which a webhook begins if neither the spec nor a claim names one.
//
// The status of the network was written before a new webhook was declared, so no payment of the same apply is below its
// height. That is 0 on a new chain, and on one that this network joins. The whole history is also repeated after a
// restore, because the position of the lost network is unknown.
func defaultFrom(in *Input, d *target) int64 {
	height := in.Network.Status.Height
	switch {
	case d.last.From > 0:
		return d.last.From
	case in.Restoring:
		return 1
	case in.Height > 0:
		return min(height, in.Height) + 1
	}
	return height + 1
}

// runWebhook runs the companion of a webhook, and returns the name of a signing Secret that it has created.
func runWebhook(ctx context.Context, in *Input, c Cluster, d *target) (newSecret string) {
	data := companion.Data{
		Objects: c.Objects, Network: in.Network, Genesis: in.Genesis, Name: d.component(), Holds: "a position",
		Storage: d.webhook.Storage,
	}
	newSecret, secretErr := ensureSecret(ctx, data, d) // before the genesis: a receiver may wait for it
	if in.Genesis == "" {
		d.fail(secretErr)
		return newSecret
	}

	if len(d.webhook.Assets) == 0 {
		var err error
		if d.impliedAssets, err = impliedAssets(ctx, in, c.Objects, d); err != nil {
			c.Companions.Keep(d.component())
			d.fail(err)
			return newSecret
		}
	}

	claim, state := data.Claim(ctx, c.Companions, claimAnnotations(in, d))
	if claim == nil {
		d.state = state
		return newSecret
	}

	from := cmp.Or(annotatedHeight(claim, resumeAnnotation), d.webhook.From, annotatedHeight(claim, fromAnnotation), 1)
	state, usable := data.Run(ctx, c.Companions, follower(in, d, from, claim.Annotations[lossesAnnotation]), claim)
	if usable && d.webhook.From == 0 {
		d.from = from
	}
	d.state = state
	d.fail(secretErr)
	return newSecret
}

// fail takes an error that may be nil.
func (d *target) fail(err error) {
	if err != nil {
		d.state = d.state.With(err)
	}
}

// ensureSecret creates the signing Secret unless it exists or the spec names one. It returns its name if it has.
func ensureSecret(ctx context.Context, data companion.Data, d *target) (created string, err error) {
	if d.webhook.SigningSecret != "" {
		return "", nil
	}
	return data.EnsureSecret(ctx, signingKey, func(random []byte) string { return "whsec_" + base64.StdEncoding.EncodeToString(random) })
}

// claimAnnotations are those of a claim that is created now.
func claimAnnotations(in *Input, d *target) map[string]string {
	from := defaultFrom(in, d)
	if in.Restoring && d.webhook.From > 0 {
		from = d.webhook.From // kubectl posnet restore has set it, and GitOps may remove it again
	}

	annotations := map[string]string{fromAnnotation: strconv.FormatInt(from, 10)}
	if d.last.Height > 0 {
		annotations[resumeAnnotation] = strconv.FormatInt(d.last.Height, 10)
	}
	if known := knownLosses(in, d); known != "" {
		annotations[lossesAnnotation] = known
	}
	return annotations
}

// knownLosses names the losses of which the receiver of a webhook that gets a claim now holds no entry. If it is empty,
// posnet follow takes those at or below its first block.
//
// Only a webhook that is added to a network that has reported blocks, and was not restored, counts as having a new
// receiver. Any other may continue the work of a lost sender, and its first block may be a lost one.
func knownLosses(in *Input, d *target) string {
	isAdded := d.last.Name == "" && in.Network.Status.Height > 0 && !in.Restoring
	wasRestored := in.Network.Spec.Restore != nil

	switch {
	case isAdded && !wasRestored && len(in.Losses) > 0:
		return in.Losses.Mark().String()
	case isAdded && wasRestored && d.webhook.From > 0: // its owner has chosen that block after the loss
		return ""
	case cmp.Or(d.last.Height, d.webhook.From, defaultFrom(in, d)) > 1:
		return api.LossMark{}.String()
	}
	return ""
}

// annotatedHeight is 0 unless the annotation is a height.
func annotatedHeight(claim *corev1.PersistentVolumeClaim, annotation string) int64 {
	height, err := strconv.ParseInt(claim.Annotations[annotation], 10, 64)
	if err != nil {
		return 0
	}
	return max(0, height)
}
