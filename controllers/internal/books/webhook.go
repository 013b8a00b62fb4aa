package books

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/base64"
	"fmt"
	"strconv"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/companion"
)

// The annotations of a claim, which never change. It also has [desired.GenesisHashAnnotation].
const (
	// fromAnnotation is the block at which the webhook begins if the spec names none.
	fromAnnotation = v1alpha1.Group + "/from"
	// resumeAnnotation is set if the claim replaces a lost one. The webhook begins at that block, whatever the spec names.
	resumeAnnotation = v1alpha1.Group + "/resume-from"
)

// claimSize is the least that most providers offer. The cursor file has a few hundred bytes.
const claimSize = "1Gi"

// objectName is the name of the Deployment of an entry, and of the claim and the generated Secret of a webhook.
func objectName(in *Input, e *entry) string {
	return companion.ObjectName(in.Network.Name, e.component())
}

// IsWebhookData reports whether an object is the claim or the generated Secret of a network's webhook, which the spec
// may no longer have.
func IsWebhookData(n *v1alpha1.PoSNetwork, o metav1.Object) bool {
	labels := o.GetLabels()
	component := labels[desired.ComponentLabel]
	isOurs := labels[desired.ManagedByLabel] == desired.ManagedBy && labels[desired.NetworkLabel] == n.Name
	return isOurs && strings.HasPrefix(component, string(webhook)+"-") && o.GetName() == companion.ObjectName(n.Name, component)
}

// defaultFrom is the block at which a webhook begins if neither the spec nor a claim names one.
//
// The status of a new entry was written before that entry was declared, so no payment of the same apply is below its
// height. That is 0 on a new chain, and on one that this network joins. The whole history is also repeated after a
// restore, because the position of the lost network is unknown.
func defaultFrom(in *Input, e *entry) int64 {
	height := in.Network.Status.Height
	switch {
	case e.last.From > 0:
		return e.last.From
	case in.Restoring:
		return 1
	case in.Height > 0:
		return min(height, in.Height) + 1
	}
	return height + 1
}

// runWebhook runs the companion of a webhook, and returns the name of a signing Secret that it has created.
func runWebhook(ctx context.Context, in *Input, c Cluster, e *entry) (newSecret string) {
	newSecret, secretErr := ensureSecret(ctx, in, c.Objects, e) // before the genesis: a receiver may wait for it
	if in.Genesis == "" {
		e.fail(secretErr)
		return newSecret
	}

	claim, err := ensureClaim(ctx, in, c.Objects, e)
	if err != nil || claim == nil {
		c.Companions.Keep(e.component())
		e.state.Waits = "its volume claim is not created while the network is stopped or paused"
		e.fail(err)
		return newSecret
	}

	runWithClaim(ctx, in, c.Companions, e, claim)
	e.fail(secretErr)
	return newSecret
}

func runWithClaim(ctx context.Context, in *Input, companions Companions, e *entry, claim *corev1.PersistentVolumeClaim) {
	from := cmp.Or(annotatedHeight(claim, resumeAnnotation), e.webhook.From, annotatedHeight(claim, fromAnnotation), 1)
	deleted := !claim.DeletionTimestamp.IsZero()
	unusable := checkClaim(in, claim)

	spec := follower(in, e, from)
	spec.Stopped = spec.Stopped || deleted || unusable != nil // a deleted claim stays for as long as a pod uses it
	e.state = companions.Run(ctx, spec)

	switch {
	case deleted:
		e.state = companion.State{Waits: fmt.Sprintf("PersistentVolumeClaim %s is being deleted", claim.Name)}
	case unusable != nil:
		e.fail(unusable)
	case e.webhook.From == 0:
		e.from = from
	}
}

// fail takes an error that may be nil.
func (e *entry) fail(err error) {
	if err != nil {
		e.state.Problem = err.Error()
	}
}

// ensureSecret creates the signing Secret unless it exists or the spec names one. It returns its name if it has.
func ensureSecret(ctx context.Context, in *Input, objects Objects, e *entry) (created string, err error) {
	if e.webhook.SigningSecret != "" || in.Network.Spec.Paused {
		return "", nil
	}
	name := objectName(in, e)
	exists, err := objects.Get(ctx, name, &corev1.Secret{})
	if err != nil || exists {
		return "", err
	}

	var random [32]byte
	rand.Read(random[:]) // never fails
	err = objects.Create(ctx, &corev1.Secret{
		ObjectMeta: desired.RetainedComponentMeta(in.Network, e.component(), name),
		Data:       map[string][]byte{signingKey: []byte("whsec_" + base64.StdEncoding.EncodeToString(random[:]))},
	})
	if err != nil {
		return "", err
	}
	return name, nil
}

// ensureClaim returns the claim of a webhook. While the network is stopped it creates none and returns nil, since a
// person may be restoring volumes. After a crash, the next reconcile reads the claim or computes the same one.
func ensureClaim(ctx context.Context, in *Input, objects Objects, e *entry) (*corev1.PersistentVolumeClaim, error) {
	stored := &corev1.PersistentVolumeClaim{}
	exists, err := objects.Get(ctx, objectName(in, e), stored)
	switch {
	case err != nil || exists:
		return stored, err
	case in.Network.Spec.Stopped || in.Network.Spec.Paused:
		return nil, nil
	}

	claim := newClaim(in, e)
	return claim, objects.Create(ctx, claim)
}

func newClaim(in *Input, e *entry) *corev1.PersistentVolumeClaim {
	claim := &corev1.PersistentVolumeClaim{
		ObjectMeta: desired.RetainedComponentMeta(in.Network, e.component(), objectName(in, e)),
		Spec:       desired.Claim(in.Network, 0, resource.MustParse(claimSize)).Spec,
	}
	claim.Annotations[desired.GenesisHashAnnotation] = in.Genesis
	claim.Annotations[fromAnnotation] = strconv.FormatInt(defaultFrom(in, e), 10)
	if e.last.Height > 0 {
		claim.Annotations[resumeAnnotation] = strconv.FormatInt(e.last.Height, 10)
	}
	return claim
}

// annotatedHeight is 0 unless the annotation is a height.
func annotatedHeight(claim *corev1.PersistentVolumeClaim, annotation string) int64 {
	height, err := strconv.ParseInt(claim.Annotations[annotation], 10, 64)
	if err != nil {
		return 0
	}
	return max(0, height)
}

// checkClaim fails for a claim that the webhook must not use.
func checkClaim(in *Input, claim *corev1.PersistentVolumeClaim) error {
	switch {
	case !IsWebhookData(in.Network, claim):
		return fmt.Errorf("PersistentVolumeClaim %s exists and does not belong to this network: rename the webhook", claim.Name)
	case OfOtherChain(claim, in.Genesis):
		return fmt.Errorf("PersistentVolumeClaim %[1]s has a position on another chain: rename the webhook, "+
			"or give that position up with kubectl delete pvc %[1]s", claim.Name)
	}
	return nil
}

// OfOtherChain reports whether the claim of a webhook was created for another genesis.
func OfOtherChain(claim *corev1.PersistentVolumeClaim, genesis string) bool {
	return cmp.Or(claim.Annotations[desired.GenesisHashAnnotation], genesis) != genesis
}
