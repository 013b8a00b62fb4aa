package deliveries

import (
	"cmp"
	"context"
	"fmt"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/internal/companion"
	"github.com/posnet/posnet/internal/service/delivery"
)

// isUnauthorized reports whether the receiver of a webhook refuses the sender, and so would refuse any entry.
func (d *target) isUnauthorized() bool {
	return d.kind == webhook && d.report != nil && d.report.ProblemCode == delivery.ProblemUnauthorized
}

func signingSecret(in *Input, d *target) string {
	return cmp.Or(string(d.webhook.SigningSecret), objectName(in, d))
}

// checkSecretAge finds out whether a webhook that is refused signs with a Secret that was not restored with the chain.
func checkSecretAge(ctx context.Context, in *Input, objects companion.Objects, d *target) {
	if in.RestoredAt.IsZero() || !d.isUnauthorized() {
		return
	}
	secret := &corev1.Secret{}
	found, err := objects.Get(ctx, signingSecret(in, d), secret)
	d.secretIsNew = err == nil && found && !secret.CreationTimestamp.Time.Before(in.RestoredAt)
}

// signingAdvice is how the message of a webhook ends whose receiver refuses the sender.
func signingAdvice(in *Input, d *target) string {
	if d.secretIsNew {
		return fmt.Sprintf("; its signing Secret %s is newer than the restore of the chain: "+
			"put the saved one back, or give the receiver the new secret", signingSecret(in, d))
	}
	return fmt.Sprintf("; check that the receiver has the signing secret in Secret %s, and admits this sender", signingSecret(in, d))
}
