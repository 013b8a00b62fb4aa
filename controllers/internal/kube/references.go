package kube

import (
	"context"
	"maps"

	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/controllers/internal/preflight"
)

// classVersions are the API versions of the classes to which a pod refers, by kind.
var classVersions = map[string]string{
	preflight.PriorityClass: "scheduling.k8s.io/v1",
	preflight.RuntimeClass:  "node.k8s.io/v1",
}

// Resolve reads an object to which a pod refers.
func (k *Objects) Resolve(ctx context.Context, ref preflight.Reference) (preflight.Object, error) {
	named := metav1.ObjectMeta{Name: ref.Name}
	switch ref.Kind {
	case preflight.Secret:
		secret := &corev1.Secret{}
		exists, err := k.Get(ctx, ref.Name, secret)
		return preflight.Object{Exists: exists, Data: secret.Data, UID: string(secret.UID)}, err

	case preflight.ConfigMap:
		live, err := k.Live(ctx, &corev1.ConfigMap{ObjectMeta: named})
		if live == nil {
			return preflight.Object{}, err
		}
		return preflight.Object{Exists: true, Data: FilesOf(live.(*corev1.ConfigMap))}, nil

	case preflight.ServiceAccount:
		live, err := k.Live(ctx, &corev1.ServiceAccount{ObjectMeta: named})
		return preflight.Object{Exists: live != nil}, err

	case preflight.Claim:
		exists, err := k.Get(ctx, ref.Name, &corev1.PersistentVolumeClaim{})
		return preflight.Object{Exists: exists}, err
	}

	class := &metav1.PartialObjectMetadata{APIVersion: classVersions[ref.Kind], Kind: ref.Kind}
	err := k.APIReader.Get(ctx, client.ObjectKey{Name: ref.Name}, class)
	if apierrors.IsForbidden(err) { // an operator that is limited to namespaces cannot check it
		return preflight.Object{Exists: true}, nil
	}
	return preflight.Object{Exists: err == nil}, client.IgnoreNotFound(err)
}

// FilesOf returns the text and binary data of a ConfigMap, by key.
func FilesOf(configMap *corev1.ConfigMap) map[string][]byte {
	files := map[string][]byte{}
	maps.Copy(files, configMap.BinaryData)
	for name, text := range configMap.Data {
		files[name] = []byte(text)
	}
	return files
}
