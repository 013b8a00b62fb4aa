package bucket

import (
	"fmt"
	"strings"
	"testing"
)

func wantRefusal(t *testing.T, location, want string) {
	t.Helper()
	_, err := Open(location, Options{})
	wantError(t, err, want)
	if strings.Contains(fmt.Sprint(err), testSecret) {
		t.Errorf("the error has a secret: %v", err)
	}
}

func TestABadLocationIsRefusedWithAdvice(t *testing.T) {
	t.Parallel()
	for location, want := range map[string]string{
		"":                 "is empty",
		"gs://books/web":   "HMAC key",
		"azblob://books":   "or the path of a directory",
		"file:/mnt/backup": "or the path of a directory",
		"s3:/books":        "must begin with s3://",
		"S3://books":       "must begin with s3://",
		"s3://":            "names no bucket",
		"s3:///web":        "names no bucket",
		"s3://b":           "invalid bucket",
		"s3://host:9000/b": "or a server",
		"s3://books/a/../": "as a part",
		"s3://books//a":    "as a part",
		"s3://books/a\n":   "cannot be printed",

		"https://key:" + testSecret + "@host/books": "AWS_ENDPOINT_URL",
		"s3://key:" + testSecret + "/1@books":       "must not contain credentials",
		"s3://books/web?secret=" + testSecret:       "must not contain ?",
	} {
		wantRefusal(t, location, want)
	}
}

func TestABadSettingIsRefusedWithAdvice(t *testing.T) {
	for _, c := range []struct{ name, value, want string }{
		{"AWS_ENDPOINT_URL", "127.0.0.1:9000", "must be https://HOST"},
		{"AWS_ENDPOINT_URL", "http://127.0.0.1/books", "must end after the host"},
		{"AWS_ENDPOINT_URL_S3", "http://key:" + testSecret + "@127.0.0.1", "must not contain credentials"},
		{"AWS_SECRET_ACCESS_KEY", testSecret, "set both"},
		{"AWS_CA_BUNDLE", writeFile(t, "text"), "no certificate"},
		{"AWS_CA_BUNDLE", t.TempDir() + "/missing", "read AWS_CA_BUNDLE"},
	} {
		isolate(t)
		t.Setenv("AWS_ENDPOINT_URL", "http://127.0.0.1") // Open connects to nothing
		t.Setenv(c.name, c.value)
		wantRefusal(t, "s3://books", c.want)
	}
}
