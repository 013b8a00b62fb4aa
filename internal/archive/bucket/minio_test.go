//go:build unix

package bucket

import (
	"crypto/rand"
	"fmt"
	"strings"
	"testing"

	"github.com/minio/minio-go/v7"
	"golang.org/x/sync/errgroup"

	"github.com/posnet/posnet/hack/testing/s3test"
)

func TestMinIO(t *testing.T) {
	server := s3test.New(t)
	isolate(t)
	server.Setenv(t)

	t.Run("keeps the promises of a bucket", func(t *testing.T) {
		checkPromises(t, func() string { return server.URL("some/" + rand.Text()) }, "s3://missing/web")
	})

	t.Run("hides the markers of directories", func(t *testing.T) {
		for _, name := range []string{"marked/", "marked/a/"} {
			_, err := server.Client.PutObject(t.Context(), s3test.Bucket, name, strings.NewReader(""), 0, minio.PutObjectOptions{})
			must(t, err)
		}
		b := mustOpen(t, server.URL("marked"), Options{})
		put(t, b, "a/1")
		wantNames(t, b, "", "a/")
		wantNames(t, b, "a/", "1")
	})

	t.Run("refuses wrong settings with advice", func(t *testing.T) {
		for _, c := range []struct{ name, value, want string }{
			{"AWS_ACCESS_KEY_ID", "unknown", "check the access key"},
			{"AWS_SECRET_ACCESS_KEY", "wrong", "check the secret key"},
			{"AWS_SESSION_TOKEN", "stale", "renew the session token"},
			{"AWS_ENDPOINT_URL", strings.Replace(server.Endpoint, "http", "https", 1), "needs http://"},
		} {
			server.Setenv(t)
			t.Setenv(c.name, c.value)
			_, err := mustOpen(t, server.URL("web"), Options{}).List(t.Context(), "")
			wantError(t, err, c.want)
			t.Log(err)
		}
	})

	t.Run("needs one permission for each call, and no credentials for a public bucket", func(t *testing.T) {
		isolate(t)
		t.Setenv("AWS_ENDPOINT_URL", server.Endpoint)
		allow := func(actions string) Bucket {
			const policy = `{"Version": "2012-10-17", "Statement": [{"Effect": "Allow", "Principal": "*", "Action": [%s],
				"Resource": ["arn:aws:s3:::%[2]s", "arn:aws:s3:::%[2]s/*"]}]}`
			must(t, server.Client.SetBucketPolicy(t.Context(), s3test.Bucket, fmt.Sprintf(policy, actions, s3test.Bucket)))
			return mustOpen(t, server.URL("public"), Options{})
		}

		writer := allow(`"s3:PutObject", "s3:ListBucket"`)
		put(t, writer, "a")
		wantNames(t, writer, "", "a")
		_, err := writer.Get(t.Context(), "a", 1)
		wantError(t, err, "no credentials were found")

		wantObject(t, allow(`"s3:GetObject"`), "a", "a")
	})

	t.Run("may restart under a reader, while the writer reports it", func(t *testing.T) {
		reader := mustOpen(t, server.URL("restart"), Options{})
		writer := mustOpen(t, server.URL("restart"), Options{Create: true})
		put(t, writer, "a")
		wantNames(t, reader, "", "a")

		server.Stop()
		var reading errgroup.Group
		reading.Go(func() error {
			_, err := reader.Get(t.Context(), "a", 1)
			return err
		})
		wantError(t, writer.Put(t.Context(), "b", nil), "that the server runs")

		server.Start()
		must(t, reading.Wait())
	})
}
