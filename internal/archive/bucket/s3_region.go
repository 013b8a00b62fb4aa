package bucket

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"net/url"
	"regexp"
	"strings"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/s3utils"
)

// firstDualStackRegion is tried if no region is known. The host that could be asked for one has no IPv6, and this one redirects.
const firstDualStackRegion = "us-east-1"

var (
	// anyRegion matches what a server may name as the bucket's region.
	anyRegion = regexp.MustCompile(`^[-A-Za-z0-9_]{1,63}$`)
	// amazonRegion matches a name such as eu-central-1.
	amazonRegion = regexp.MustCompile(`^[a-z]{2,4}(-[a-z]+)+-[0-9]+$`)
)

// regionalClient signs its requests for one region. On Amazon S3, it also sends them to that region's host.
type regionalClient struct {
	minio.Core
	region    string // empty: the client only serves to ask for the region
	dualStack bool   // it uses Amazon's hosts that also have IPv6
}

// useRegion makes all later requests go to a region.
func (s *s3) useRegion(region string, dualStack bool) (*regionalClient, error) {
	client, err := minio.New(s.endpoint.Host, &minio.Options{
		Creds:      s.signer,
		Secure:     s.endpoint.Scheme == "https",
		Region:     region,
		Transport:  s.guard,
		MaxRetries: 1, // counts attempts; call repeats them, also after an answer was cut
	})
	if err != nil {
		return nil, fmt.Errorf("AWS_ENDPOINT_URL: %w", err)
	}

	client.SetS3EnableDualstack(dualStack)
	// minio-go sends a region that its table lacks to us-east-1. This setting is its only way to name another host of Amazon.
	client.SetS3TransferAccelerate(s.amazonHost(region, dualStack))

	regional := &regionalClient{Client: client, region: region, dualStack: dualStack}
	s.client.Store(regional)
	return regional, nil
}

// amazonHost returns the host of a region. It is empty where minio-go must choose: for other servers, special endpoints
// such as private ones, isolated regions, and a bucket with a dot, for which minio-go accepts no host.
func (s *s3) amazonHost(region string, dualStack bool) string {
	isPublic := amazonRegion.MatchString(region) && !strings.Contains(region, "-iso")
	if !s.isOrdinaryAmazon() || !isPublic || strings.Contains(s.bucket, ".") {
		return ""
	}

	service := "s3."
	if dualStack {
		service = "s3.dualstack."
	}
	switch {
	case strings.HasPrefix(region, "cn-"):
		return service + region + ".amazonaws.com.cn"
	case strings.HasPrefix(region, "eusc-"):
		return service + region + ".amazonaws.eu"
	}
	return service + region + ".amazonaws.com"
}

// isOrdinaryAmazon reports whether the endpoint is Amazon S3, and not a special one such as a private endpoint.
func (s *s3) isOrdinaryAmazon() bool {
	return s3utils.IsAmazonEndpoint(*s.endpoint) && strings.HasPrefix(s.endpoint.Host, "s3.")
}

// attemptAtEitherHost makes an attempt. If Amazon's plain host has never been reached, it tries the dual-stack one, and
// keeps it if it answers. An allow-list or a network without IPv4 may reach no other.
func (s *s3) attemptAtEitherHost(ctx context.Context, limit int, send request) (*exchange, error) {
	record, err := s.attempt(ctx, limit, send)
	plain := s.client.Load()
	hasAlternative := s.isOrdinaryAmazon() && !plain.dualStack && !s.answered.Load()
	if !hasAlternative || !isUnreached(err) {
		return record, err
	}

	if _, err := s.useRegion(cmp.Or(plain.region, firstDualStackRegion), true); err != nil {
		return record, err
	}
	otherRecord, otherErr := s.attempt(ctx, limit, send)
	if isUnreached(otherErr) {
		s.client.Store(plain)
		return record, err
	}
	return otherRecord, otherErr
}

// isUnreached reports whether a request has got no answer from a server of S3.
func isUnreached(err error) bool {
	_, failed := errors.AsType[*url.Error](err)
	return failed || errors.Is(err, context.DeadlineExceeded)
}

// inRegion sends a request to the bucket's region. If the server names another one, it repeats the request there, once.
// So the region may be unset, or be that of the cluster, and the caller needs no permission to ask for it.
func (s *s3) inRegion(ctx context.Context, send request) error {
	client := s.client.Load()
	err := s.locateAndSend(ctx, client, send)

	refusal, _ := errors.AsType[minio.ErrorResponse](err)
	isElsewhere := isMisdirected(refusal.StatusCode) && anyRegion.MatchString(refusal.Region) && refusal.Region != client.region
	if !isElsewhere {
		return err
	}

	client, err = s.useRegion(refusal.Region, client.dualStack)
	if err != nil {
		return err
	}
	return send(ctx, client.Core)
}

// locateAndSend first asks the server for the region, if the client has none.
func (s *s3) locateAndSend(ctx context.Context, client *regionalClient, send request) error {
	if client.region == "" {
		region, err := client.GetBucketLocation(ctx, s.bucket) // us-east-1 if the question is not allowed
		if err != nil {
			return err
		}
		client, err = s.useRegion(region, client.dualStack)
		if err != nil {
			return err
		}
	}
	return send(ctx, client.Core)
}

// isMisdirected reports whether a status is one with which servers refuse a request for another region.
func isMisdirected(status int) bool {
	return status == http.StatusMovedPermanently || status == http.StatusTemporaryRedirect || status == http.StatusBadRequest
}
