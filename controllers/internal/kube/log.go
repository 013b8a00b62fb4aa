package kube

import (
	"context"
	"encoding/json"
	"fmt"
	"log/slog"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// loggingClient logs the successful writes of one object. It logs no values, since the object may be a Secret. Writes of
// subresources are logged by their callers, which know what a new status or an eviction means.
type loggingClient struct {
	client.Client
	log    *slog.Logger
	object string // its kind and name
}

func (c *loggingClient) Create(ctx context.Context, o client.Object, options ...client.CreateOption) error {
	if err := c.Client.Create(ctx, o, options...); err != nil {
		return err
	}
	c.log.InfoContext(ctx, "Created "+c.object, slog.String("reason", "ObjectCreated"))
	return nil
}

func (c *loggingClient) Apply(ctx context.Context, o runtime.ApplyConfiguration, options ...client.ApplyOption) error {
	if err := c.Client.Apply(ctx, o, options...); err != nil {
		return err
	}
	c.log.InfoContext(ctx, "Applied "+c.object, slog.String("reason", "ObjectApplied"))
	return nil
}

func (c *loggingClient) Patch(ctx context.Context, o client.Object, patch client.Patch, options ...client.PatchOption) error {
	// The answer overwrites o, so the fields are listed first.
	data, err := patch.Data(o)
	if err != nil {
		return fmt.Errorf("compute the patch: %w", err)
	}
	var content any
	if err := json.Unmarshal(data, &content); err != nil {
		return fmt.Errorf("read the patch: %w", err)
	}
	fields := slices.DeleteFunc(leafPaths("", content), func(path string) bool { return path == "metadata.resourceVersion" })

	if err := c.Client.Patch(ctx, o, patch, options...); err != nil {
		return err
	}
	c.log.InfoContext(ctx, "Patched "+c.object+": "+strings.Join(fields, ", "), slog.String("reason", "ObjectPatched"))
	return nil
}

func (c *loggingClient) Delete(ctx context.Context, o client.Object, options ...client.DeleteOption) error {
	if err := c.Client.Delete(ctx, o, options...); err != nil {
		return err
	}
	c.log.InfoContext(ctx, "Deleted "+c.object, slog.String("reason", "ObjectDeleted"))
	return nil
}

// leafPaths lists the paths of the values in decoded JSON, such as "spec.replicas". A list counts as one value.
func leafPaths(prefix string, value any) (paths []string) {
	fields, isObject := value.(map[string]any)
	if !isObject {
		return []string{strings.TrimPrefix(prefix, ".")}
	}
	for _, key := range slices.Sorted(maps.Keys(fields)) {
		paths = append(paths, leafPaths(prefix+"."+key, fields[key])...)
	}
	return paths
}

// podAttr names an object that is a pod. For any other it is empty, and so is not logged.
func podAttr(o runtime.Object) slog.Attr {
	if pod, isPod := o.(*corev1.Pod); isPod {
		return slog.String("pod", pod.Name)
	}
	return slog.Attr{}
}
