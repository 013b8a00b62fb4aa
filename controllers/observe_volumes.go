package controllers

import (
	"context"
	"fmt"
	"time"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/desired"
)

// volumeReadInterval is how often the PersistentVolume of a healthy pod is read. They are not watched.
const volumeReadInterval = time.Minute

// volumeReading is a PersistentVolume as it was last read.
type volumeReading struct {
	volume *corev1.PersistentVolume // nil if it does not exist, or the operator may not read it
	at     time.Time
}

// observeVolumes reads the PersistentVolumes of the claims, where the operator may.
func (r *Reconciler) observeVolumes(ctx context.Context, o *observation) error {
	m, now := r.memoryOf(o.net), r.Now()
	readings := map[string]volumeReading{}
	o.volumes = map[int32]*corev1.PersistentVolume{}

	for _, c := range o.claims {
		name := c.Spec.VolumeName
		if name == "" {
			continue
		}
		ordinal, _ := desired.ClaimOrdinal(o.net.Name, c.Name)
		v := o.pod(ordinal)
		urgent := !c.DeletionTimestamp.IsZero() || v != nil && o.mayBeLost(v, now)

		reading := m.volumes[name]
		if urgent || now.Sub(reading.at) >= volumeReadInterval {
			volume, err := r.readVolume(ctx, name)
			if err != nil {
				return err
			}
			reading = volumeReading{volume, now}
		}
		readings[name] = reading
		o.volumes[ordinal] = reading.volume
	}
	m.volumes = readings
	return nil
}

// readVolume returns nil if the PersistentVolume does not exist, or the operator may not read it.
func (r *Reconciler) readVolume(ctx context.Context, name string) (*corev1.PersistentVolume, error) {
	volume := &corev1.PersistentVolume{}
	err := r.Reader.Get(ctx, client.ObjectKey{Name: name}, volume)
	if apierrors.IsNotFound(err) || apierrors.IsForbidden(err) {
		return nil, nil
	}
	if err != nil {
		return nil, fmt.Errorf("get PersistentVolume %s: %w", name, err)
	}
	return volume, nil
}

// observeRemovedClaims finds the pods that run without a claim. The cache may lag, and has only labelled claims.
func (r *Reconciler) observeRemovedClaims(ctx context.Context, o *observation) error {
	lacksVolume := func(c *corev1.PersistentVolumeClaim) bool { return c.Status.Phase == corev1.ClaimPending }
	for _, v := range filter(o.pods, (*podView).holdsVolume) {
		cached := o.claim(v.ordinal)
		if !v.running() || cached != nil && !lacksVolume(cached) {
			continue
		}

		current := &corev1.PersistentVolumeClaim{}
		found, err := read(ctx, r.Reader, o.net, desired.ClaimName(o.net.Name, v.ordinal), current)
		if err != nil {
			return err
		}
		v.claimRemoved = !found || lacksVolume(current)
	}
	return nil
}
