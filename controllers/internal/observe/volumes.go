package observe

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/controllers/internal/view"
)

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

// observeRemovedClaims finds the pods that run without a claim. The cache may lag.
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
