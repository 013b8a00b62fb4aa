package bucket

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"regexp"
	"strings"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/s3utils"
)

var (
	// anyRegion matches what a server may name as the bucket's region.
	anyRegion = regexp.MustCompile(`^[-A-Za-z0-9_]{1,63}$`)
	// amazonRegion matches a name such as eu-central-1.
	amazonRegion = regexp.MustCompile(`^[a-z]{2,4}(-[a-z]+)+-[0-9]+$`)
)

// regionalClient signs its requests for one region. On Amazon S3, it also sends them to that region's host.
type regionalClient struct {
	minio.Core
	region string // empty: the client only serves to ask for the region
}

// useRegion makes all later requests go to a region.
func (s *s3) useRegion(region string) (*regionalClient, error) {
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

	client.SetS3EnableDualstack(s.dualStack)
	// minio-go sends a region that its table lacks to us-east-1. This setting is its only way to name another host of Amazon.
	client.SetS3TransferAccelerate(s.amazonHost(region))

	regional := &regionalClient{Core: minio.Core{Client: client}, region: region}
	s.client.Store(regional)
	return regional, nil
}

// amazonHost returns the host of a region. It is empty where minio-go must choose: for other servers, special endpoints
// such as private ones, isolated regions, and a bucket with a dot, for which minio-go accepts no host.
func (s *s3) amazonHost(region string) string {
	isOrdinary := s3utils.IsAmazonEndpoint(*s.endpoint) && strings.HasPrefix(s.endpoint.Host, "s3.")
	isPublic := amazonRegion.MatchString(region) && !strings.Contains(region, "-iso")
	if !isOrdinary || !isPublic || strings.Contains(s.bucket, ".") {
		return ""
	}

	service := "s3."
	if s.dualStack {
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

	client, err = s.useRegion(refusal.Region)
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
		client, err = s.useRegion(region)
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
