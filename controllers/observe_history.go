package controllers

import (
	"context"
	"slices"
	"time"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/desired"
)

// observeHistory brings the stored history up to date with the pods and their volume claims.
func (r *Reconciler) observeHistory(_ context.Context, o *observation) error {
	if o.genesis == nil && o.net.Status.GenesisHash == "" {
		return nil
	}
	history := readRecord[validatorHistory](o.historyHolder(), desired.ValidatorsAnnotation)
	for _, record := range o.history {
		if history.of(record.Address).Address.IsZero() {
			history = history.with(record)
		}
	}

	// Only a volume that is there can show that a record is lost. Then the validators on the volumes are added.
	for i, record := range history {
		_, known := o.addressOnVolume(record.Ordinal)
		history[i].Lost = record.Lost || known || o.hasNewVolume(record, r.Now())
	}
	for _, ordinal := range o.ordinalsInUse() {
		a, known := o.addressOnVolume(ordinal)
		if !known {
			continue
		}
		record := history.of(a)
		record.Ordinal = ordinal
		record.Address = a
		record.Lost = false
		if c := o.claim(ordinal); c != nil {
			record.Claim = c.UID
			record.Volume = c.Spec.VolumeName
		}
		history = history.with(record)
	}
	o.history = history
	return nil
}

// ordinalsInUse are those that have a pod or a volume claim, in ascending order.
func (o *observation) ordinalsInUse() (list []int32) {
	for _, v := range o.pods {
		list = append(list, v.ordinal)
	}
	for _, c := range o.claims {
		ordinal, _ := desired.ClaimOrdinal(o.net.Name, c.Name)
		list = append(list, ordinal)
	}
	slices.Sort(list)
	return slices.Compact(list)
}

// hasNewVolume reports whether an empty volume has replaced the one with a validator's keys. Keys from a Secret do not
// depend on the volume.
func (o *observation) hasNewVolume(record validatorRecord, now time.Time) bool {
	c := o.claim(record.Ordinal)
	replaced := c != nil && record.Claim != "" && c.UID != record.Claim
	return replaced && !restoresData(c) && !regainsVolume(c, record.Volume, now) && o.net.Spec.Validators.KeysSecretRef == nil
}

// rebindTimeout is more than Kubernetes needs to bind a new claim to a volume that is reserved for its name.
const rebindTimeout = 30 * time.Second

// regainsVolume reports whether a new claim has got the volume of its predecessor, or may still get it.
func regainsVolume(c *corev1.PersistentVolumeClaim, volume string, now time.Time) bool {
	mayStillBind := c.Spec.VolumeName == "" && now.Sub(c.CreationTimestamp.Time) < rebindTimeout
	return volume != "" && (c.Spec.VolumeName == volume || mayStillBind)
}

// restoresData reports whether a claim was created for existing data, such as a retained volume or a snapshot.
func restoresData(c *corev1.PersistentVolumeClaim) bool {
	const boundByController = "pv.kubernetes.io/bound-by-controller" // Kubernetes has set volumeName, not the claim's author
	namesVolume := c.Spec.VolumeName != "" && c.Annotations[boundByController] == ""
	return namesVolume || c.Spec.Selector != nil || c.Spec.DataSource != nil || c.Spec.DataSourceRef != nil
}
