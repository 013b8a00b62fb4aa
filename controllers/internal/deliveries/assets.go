package deliveries

import (
	"context"
	"errors"
	"slices"
	"strings"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/controllers/internal/companion"
	"github.com/posnet/posnet/node/httpapi/api"
)

// noAssets is why a webhook without the field assets is refused.
const noAssets = "its field assets is missing, and the entries of other assets are never delivered: " +
	"name those that the receiver expects, such as [POS] or [EURB.812.3]"

// impliedAssets returns --asset for a webhook whose spec has no assets; empty if its pod needs no flag. A webhook that has
// run keeps what it had, and a new one is refused. The CRD cannot tell the two apart.
func impliedAssets(ctx context.Context, in *Input, objects companion.Objects, d *target) (string, error) {
	hasClaim, err := objects.Get(ctx, objectName(in, d), &corev1.PersistentVolumeClaim{})
	if err != nil {
		return "", err
	}
	deployment := &appsv1.Deployment{}
	found, err := objects.Get(ctx, objectName(in, d), deployment)
	if err != nil {
		return "", err
	}

	if !found || !metav1.IsControlledBy(deployment, in.Network) {
		// A webhook that is refused gets no claim. One that is being restored has lost its claim and its status.
		if hasRun := hasClaim || d.last.Height > 0 || in.Restoring; !hasRun {
			return "", errors.New(noAssets)
		}
		return api.AssetPOS, nil
	}

	// To add the flag would restart the pod. It does without for as long as it has its cursor file.
	deployed := deployedAssets(deployment, d)
	lacksCursor := !hasClaim || d.needsAssets
	if deployed == "" && lacksCursor {
		return api.AssetPOS, nil
	}
	return deployed, nil
}

// deployedAssets is the value of --asset in the Deployment of a webhook; empty if it has none.
func deployedAssets(deployment *appsv1.Deployment, d *target) string {
	containers := deployment.Spec.Template.Spec.Containers
	i := slices.IndexFunc(containers, func(c corev1.Container) bool { return c.Name == d.component() })
	if i < 0 {
		return ""
	}
	for _, arg := range containers[i].Args {
		if assets, found := strings.CutPrefix(arg, "--asset="); found {
			return assets
		}
	}
	return ""
}
