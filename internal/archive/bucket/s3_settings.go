package bucket

import (
	"errors"
	"fmt"
	"net/url"
	"strings"
	"unicode"
	"unicode/utf8"

	"github.com/minio/minio-go/v7/pkg/s3utils"

	"github.com/posnet/posnet/node/httpapi/connection"
)

// environment returns the value of a variable.
type environment func(name string) string

// first returns the first value that is not empty. It removes spaces, because a value in a Secret often ends in a newline.
func (e environment) first(names ...string) string {
	for _, name := range names {
		if value := strings.TrimSpace(e(name)); value != "" {
			return value
		}
	}
	return ""
}

// customEndpoint is empty for Amazon S3.
func (e environment) customEndpoint() string {
	return e.first("AWS_ENDPOINT_URL_S3", "AWS_ENDPOINT_URL")
}

// region returns the region to try first, or nothing if the server is to be asked. One in an endpoint of Amazon goes
// before the variables, which EKS sets to the region of the cluster.
func (e environment) region(endpoint *url.URL) string {
	if region := s3utils.GetRegionFromURL(*endpoint); amazonRegion.MatchString(region) {
		return region
	}

	region := e.first("AWS_REGION", "AWS_DEFAULT_REGION")
	if region == "" && e.customEndpoint() == "" && e.dualStack(endpoint) {
		return firstDualStackRegion
	}
	return region
}

// dualStack reports whether Amazon's hosts with IPv6 are wanted. Allow-lists and private networks often lack them.
func (e environment) dualStack(endpoint *url.URL) bool {
	return strings.EqualFold(e.first("AWS_USE_DUALSTACK_ENDPOINT"), "true") || strings.Contains(endpoint.Host, "dualstack.")
}

// endpoint returns the scheme and host of the server.
func (e environment) endpoint() (*url.URL, error) {
	text := e.customEndpoint()
	if text == "" {
		return &url.URL{Scheme: "https", Host: "s3.amazonaws.com"}, nil
	}

	u, err := url.Parse(text) // its error repeats the text, which may have a password
	switch {
	case strings.Contains(text, "@"):
		return nil, errors.New("AWS_ENDPOINT_URL must not contain credentials: set AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY")
	case err != nil || u.Hostname() == "" || (u.Scheme != "http" && u.Scheme != "https"):
		return nil, errors.New("AWS_ENDPOINT_URL must be https://HOST[:PORT] or http://HOST[:PORT]")
	case strings.Trim(u.Path, "/") != "" || u.RawQuery != "" || u.Fragment != "":
		return nil, errors.New("AWS_ENDPOINT_URL must end after the host and port: the bucket belongs in s3://BUCKET/PREFIX")
	}
	return &url.URL{Scheme: u.Scheme, Host: u.Host}, nil
}

// transport trusts the authorities that AWS_CA_BUNDLE has now, and also those of the system, which a token service may need.
func (e environment) transport() (*connection.Transport, error) {
	transport, err := connection.NewTransport(e.first("AWS_CA_BUNDLE"), newTransport)
	if err != nil {
		return nil, fmt.Errorf("read AWS_CA_BUNDLE: %w", err)
	}
	return transport, nil
}

// parseS3Path reads what follows s3://. The prefix is empty or ends in a slash. As in the AWS tools, nothing is unescaped.
func parseS3Path(path string) (bucket, prefix string, err error) {
	bucket, prefix, _ = strings.Cut(path, "/")
	switch {
	case bucket == "":
		return "", "", errors.New("the archive's URL names no bucket: use s3://BUCKET/PREFIX")
	case strings.ContainsAny(bucket, ":@"):
		return "", "", errors.New("the archive's URL must not contain credentials or a server: use s3://BUCKET/PREFIX, " +
			"and set AWS_ENDPOINT_URL, AWS_ACCESS_KEY_ID and AWS_SECRET_ACCESS_KEY")
	case strings.ContainsAny(path, "?#"):
		return "", "", errors.New("the archive's URL must not contain ? or #: settings are variables, such as AWS_REGION")
	case !utf8.ValidString(path) || strings.ContainsFunc(path, unicode.IsControl):
		return "", "", errors.New("the archive's URL contains a character that cannot be printed")
	}
	if err := s3utils.CheckValidBucketName(bucket); err != nil {
		return "", "", fmt.Errorf("the archive's URL has an invalid bucket: %w", err)
	}

	prefix = strings.TrimRight(prefix, "/")
	if prefix == "" {
		return bucket, "", nil
	}
	for part := range strings.SplitSeq(prefix, "/") {
		if part == "" || part == "." || part == ".." {
			return "", "", errors.New(`the prefix in the archive's URL must not have "//", "." or ".." as a part`)
		}
	}
	return bucket, prefix + "/", nil
}
