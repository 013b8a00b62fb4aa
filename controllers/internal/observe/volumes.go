package observe

import (
	"context"
	"fmt"
	"slices"
	"strings"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/controllers/internal/view"
)

// mayEndPods reports whether this reconcile may stop or replace pods.
func mayEndPods(pt *view.PodTemplate) bool {
	wanted := desired.Replicas(pt.Network)
	return slices.ContainsFunc(pt.Pods, func(v *view.Pod) bool {
		return pt.Network.Spec.Stopped || v.Ordinal >= wanted || pt.Outdated(v)
	})
}

// observeClaims lists the volume claims of all validators, including those that were scaled away.
func (r *Reader) observeClaims(ctx context.Context, o *view.Observation) error {
	var from client.Reader = r.Objects.Cache
	if mayEndPods(o.PodTemplate()) {
		from = r.Objects.APIReader // the cache may not show yet that a claim is deleted
	}

	var claims corev1.PersistentVolumeClaimList
	mine := client.MatchingLabels{desired.NetworkLabel: o.Network.Name}
	if err := from.List(ctx, &claims, client.InNamespace(o.Network.Namespace), mine); err != nil {
		return fmt.Errorf("list volume claims: %w", err)
	}
	for _, c := range claims.Items {
		if _, ok := desired.ClaimOrdinal(o.Network.Name, c.Name); ok {
			o.Claims = append(o.Claims, &c)
		}
	}
	slices.SortFunc(o.Claims, func(a, b *corev1.PersistentVolumeClaim) int { return strings.Compare(a.Name, b.Name) })
	return nil
}

// volumeReadInterval is how often the PersistentVolume of a healthy pod is read. They are not watched.
const volumeReadInterval = time.Minute

// volumeReading is a PersistentVolume as it was last read.
type volumeReading struct {
	volume *corev1.PersistentVolume // nil if it does not exist, or the operator may not read it
	at     time.Time
}

// observeVolumes reads the PersistentVolumes of the claims, where the operator may.
func (r *Reader) observeVolumes(ctx context.Context, o *view.Observation) error {
	m, now := r.Memory, r.Now()
	readings := map[string]volumeReading{}
	o.Volumes = map[int32]*corev1.PersistentVolume{}

	for _, c := range o.Claims {
		name := c.Spec.VolumeName
		if name == "" {
			continue
		}
		ordinal, _ := desired.ClaimOrdinal(o.Network.Name, c.Name)
		v := o.Cluster().Pod(ordinal)
		urgent := !c.DeletionTimestamp.IsZero() || v != nil && mayBeLost(o.Cluster(), v, now)

		reading := m.volumes[name]
		if urgent || now.Sub(reading.at) >= volumeReadInterval {
			volume, err := r.readVolume(ctx, name)
			if err != nil {
				return err
			}
			reading = volumeReading{volume, now}
		}
		readings[name] = reading
		o.Volumes[ordinal] = reading.volume
	}
	m.volumes = readings
	return nil
}

// readVolume returns nil if the PersistentVolume does not exist, or the operator may not read it.
func (r *Reader) readVolume(ctx context.Context, name string) (*corev1.PersistentVolume, error) {
	volume := &corev1.PersistentVolume{}
	err := r.Objects.APIReader.Get(ctx, client.ObjectKey{Name: name}, volume)
	if apierrors.IsNotFound(err) || apierrors.IsForbidden(err) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("get PersistentVolume %s: %w", name, err)
	}
	return volume, nil
}

// observeRemovedClaims finds the pods that run without a claim. The cache may lag, and has only labelled claims.
func (r *Reader) observeRemovedClaims(ctx context.Context, o *view.Observation) error {
	lacksVolume := func(c *corev1.PersistentVolumeClaim) bool { return c.Status.Phase == corev1.ClaimPending }
	for _, v := range lists.Filter(o.Pods, (*view.Pod).HoldsVolume) {
		cached := o.Cluster().Claim(v.Ordinal)
		if !v.Running() || cached != nil && !lacksVolume(cached) {
			continue
		}

		current := &corev1.PersistentVolumeClaim{}
		found, err := r.Objects.Get(ctx, desired.ClaimName(o.Network.Name, v.Ordinal), current)
		if err != nil {
			return err
		}
		v.ClaimRemoved = !found || lacksVolume(current)
	}
	return nil
}
