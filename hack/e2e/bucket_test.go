package e2e

import (
	"context"
	"crypto/rand"
	"fmt"
	"net"
	"os"
	"os/exec"
	"path/filepath"
	"testing"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"
	corev1 "k8s.io/api/core/v1"
)

const minioImage = "posnet-minio:test"

// minioManifest takes the image and the secret key.
const minioManifest = `
apiVersion: v1
kind: Pod
metadata: {name: minio, labels: {app: minio}}
spec:
  terminationGracePeriodSeconds: 1
  securityContext: {runAsNonRoot: true, fsGroup: 65532, seccompProfile: {type: RuntimeDefault}}
  volumes: [{name: data, emptyDir: {}}]
  containers:
  - name: minio
    image: %s
    imagePullPolicy: Never
    args: [server, /data/drive, --certs-dir=/data/certs]
    env:
    - {name: MINIO_ROOT_USER, value: posnet}
    - {name: MINIO_ROOT_PASSWORD, value: %q}
    - {name: MINIO_UPDATE, value: "off"}
    - {name: MINIO_BROWSER, value: "off"}
    securityContext: {allowPrivilegeEscalation: false, capabilities: {drop: [ALL]}}
    volumeMounts: [{name: data, mountPath: /data}]
---
apiVersion: v1
kind: Service
metadata: {name: minio}
spec: {selector: {app: minio}, ports: [{port: 9000}]}`

// bucket is the bucket "books" of a MinIO in a namespace of its own.
type bucket struct {
	endpoint  string
	secretKey string
	s3        *minio.Client
}

// minioProgram skips the test unless a MinIO can run in the cluster.
func minioProgram(t *testing.T) string {
	t.Helper()
	program, err := exec.LookPath("minio")
	if err != nil || os.Getenv("POSNET_E2E_LOCALKUBE") == "" {
		t.Skip("makes an image of the program minio on PATH, and reaches Services: CLUSTER=embedded")
	}
	return program
}

// loadProgram gives the embedded cluster an image that runs a static program.
func loadProgram(t *testing.T, image, program string) {
	t.Helper()
	archive := filepath.Join(t.TempDir(), "image.tar")
	for _, command := range [][]string{
		{"build-image", "--tag", image, "--binary", program + "=/program", "--entrypoint", "/program", "--output", archive},
		{"load-image", archive},
	} {
		_, err := run(t.Context(), os.Getenv("POSNET_E2E_LOCALKUBE"), command...)
		must(t, err)
	}
}

func (e *env) startBucket(t *testing.T, program string) *bucket {
	t.Helper()
	loadProgram(t, minioImage, program)

	home := &network{env: e, t: t, namespace: e.namespace(t)}
	b := &bucket{secretKey: rand.Text()}
	eventually(t, "the namespace accepts pods", func(ctx context.Context) error {
		return e.api.Get(ctx, home.key("default"), &corev1.ServiceAccount{})
	})
	home.applyFile(fmt.Sprintf(minioManifest, minioImage, b.secretKey))
	address := home.serviceAddress("minio", "9000")
	b.endpoint = "http://" + address

	var err error
	b.s3, err = minio.New(address, &minio.Options{
		Creds: credentials.NewStaticV4("posnet", b.secretKey, ""), Region: "us-east-1", MaxRetries: 1,
	})
	must(t, err)
	eventually(t, "MinIO has made the bucket", func(ctx context.Context) error {
		return b.s3.MakeBucket(ctx, "books", minio.MakeBucketOptions{})
	})
	return b
}

// objects lists the names of all objects.
func (b *bucket) objects(t *testing.T) (names []string) {
	t.Helper()
	for object := range b.s3.ListObjects(t.Context(), "books", minio.ListObjectsOptions{Recursive: true}) {
		must(t, object.Err)
		names = append(names, object.Key)
	}
	return names
}

// exports is the start of a script that uses the bucket.
func (b *bucket) exports() string {
	return fmt.Sprintf("export AWS_EC2_METADATA_DISABLED=true AWS_ENDPOINT_URL=%s AWS_ENDPOINT_URL_S3= AWS_SESSION_TOKEN= "+
		"AWS_ACCESS_KEY_ID=posnet AWS_SECRET_ACCESS_KEY=%s\n", b.endpoint, b.secretKey)
}

func (n *network) serviceAddress(name, port string) string {
	n.t.Helper()
	service := &corev1.Service{}
	must(n.t, n.api.Get(n.t.Context(), n.key(name), service))
	return net.JoinHostPort(service.Spec.ClusterIP, port)
}
