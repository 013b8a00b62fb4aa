package exporter

import (
	"context"

	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
)

// maxDescribed bounds the assets that a session remembers, because anyone can issue them.
const maxDescribed = 100_000

// describe stores the issuer and the decimals of an asset. It precedes the asset's first row, so no amount is NULL.
func (s *session) describe(ctx context.Context, name string) error {
	if name == api.AssetPOS || s.described[name] {
		return nil
	}
	if s.described == nil || len(s.described) >= maxDescribed {
		s.described = map[string]bool{}
	}

	asset, err := s.node.Asset(ctx, name, false)
	if client.Code(err) == api.CodeAssetNotFound {
		// Base units are exact without decimals. The next session asks again.
		s.log.Warn("the node does not know an asset, so its rows have units but no amount", "asset", name)
		s.described[name] = true
		return nil
	}
	if err != nil {
		return nodeFailure(err)
	}

	if err := s.books.Describe(ctx, asset); err != nil {
		return err
	}
	s.publishState()
	s.described[name] = true
	return nil
}

// describeStored describes the assets that a release without assets has exported.
func (s *session) describeStored(ctx context.Context) error {
	names, err := s.books.Undescribed(ctx)
	if err != nil {
		return err
	}

	for _, name := range names {
		if err := s.describe(ctx, name); err != nil {
			return err
		}
	}
	return nil
}
