package e2e

import (
	"context"
	"strings"
	"testing"

	"github.com/minio/minio-go/v7"

	"github.com/posnet/posnet/hack/testing/s3test"
)

// bucket is the bucket "books" of a MinIO on this machine.
type bucket struct{ *s3test.Server }

func (e *env) startBucket(t *testing.T) *bucket {
	t.Helper()
	return &bucket{s3test.NewAt(t, e.hostIP(t))}
}

// objects lists the names of all objects.
func (b *bucket) objects(ctx context.Context) (names []string, err error) {
	for object := range b.Client.ListObjectsIter(ctx, s3test.Bucket, minio.ListObjectsOptions{Recursive: true}) {
		if object.Err != nil {
			return nil, object.Err
		}
		names = append(names, object.Key)
	}
	return names, ctx.Err() // a listing ends without an error if it is cancelled
}

// exports is the start of a script that uses the bucket.
func (b *bucket) exports() string { return "export " + strings.Join(b.Env(), " ") + "\n" }
