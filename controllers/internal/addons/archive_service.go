package addons

import (
	"context"

	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/kube"
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/view"
	"github.com/posnet/posnet/node/httpapi/api"
)

// SyncArchiveService applies or removes the Service of the archive pods, and labels the pods to which it leads. It is
// not part of the workload: a Service of that name which belongs to something else must not block the pods.
func (s *Syncer) SyncArchiveService(ctx context.Context, in *Input) (problem.List, error) {
	a := in.ArchivePods()
	for _, v := range in.Pods {
		if err := s.labelArchivePod(ctx, v, a.Serves(v.Ordinal)); err != nil {
			return nil, err
		}
	}

	service := desired.ArchiveService(in.Network)
	desired.SetAppProtocol(service, in.PlainHTTP())
	served := lists.Filter(in.Pods, func(v *view.Pod) bool { return a.Serves(v.Ordinal) })
	desired.LeadToReader(service, in.Liveness.ReaderInHalt(served, s.Now()))
	if !a.HasService() {
		return nil, s.Objects.Remove(ctx, service)
	}
	found, err := s.Objects.Apply(ctx, service)
	if class := kube.Classify(err); a.Archives == 0 && (class == kube.ClassBlocked || class == kube.ClassRefused) {
		return nil, nil // the name is taken or a quota is used up, and the spec has not asked for the Service
	}
	return found, err
}

// labelArchivePod adds or removes the label of the Service. Only a node's own answer adds it: the status may describe
// an earlier volume.
func (s *Syncer) labelArchivePod(ctx context.Context, v *view.Pod, serves bool) error {
	next := v.Pod.DeepCopy()
	switch {
	case !serves:
		delete(next.Labels, desired.ArchiveLabel)
	case v.InState(api.StateRunning):
		metav1.SetMetaDataLabel(&next.ObjectMeta, desired.ArchiveLabel, "true")
	}

	err := s.Objects.Patch(ctx, v.Pod, next)
	if apierrors.IsConflict(err) || apierrors.IsNotFound(err) {
		return nil // the next reconcile sees the changed pod
	}
	return err
}
