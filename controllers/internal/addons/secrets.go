package addons

import (
	corev1 "k8s.io/api/core/v1"
)

// isRestoring also holds before pods that were waiting for a genesis have begun to restore.
func (in *Input) isRestoring() bool {
	return in.Restore.Active || in.Network.Spec.Restore != nil && in.KnownGenesisHash() == ""
}

// announceSecret emits the event for a Secret that was just generated. holds describes its content. During a restore it is
// a warning, because the outside systems still have the value of the lost network.
func (s *Syncer) announceSecret(in *Input, name, action, holds string) {
	secret := &corev1.Secret{Namespace: in.Network.Namespace, Name: name}
	if !in.isRestoring() {
		s.Objects.Eventf(secret, corev1.EventTypeNormal, "SecretCreated", action, "Created Secret %s with %s", name, holds)
		return
	}
	s.Objects.Eventf(secret, corev1.EventTypeWarning, "SecretNotRestored", action,
		"Secret %s was not restored, so its earlier value no longer works unless you put that back; it has %s", name, holds)
}
