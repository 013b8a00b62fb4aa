package archive

import (
	"bytes"
	"context"
	"fmt"
	"slices"

	"github.com/posnet/posnet/internal/archive/bucket"
	"github.com/posnet/posnet/node/chain"
)

// leastEncryptionBytes is less than encryption adds to an object, which is 200 bytes for one recipient of the shortest kind.
const leastEncryptionBytes = 150

// IsEncrypted reports whether the archive's last writer had recipients. last is its last segment, or nil.
//
// That segment tells best, but a writer need not be allowed to read it. The next best is the name of the newest snapshot's
// mark. If all snapshots have expired, only the size of the genesis remains, which tells how the archive began.
func (a *Archive) IsEncrypted(ctx context.Context, g *chain.Genesis, last *Segment) (bool, error) {
	if last != nil {
		sealed, err := a.cfg.Bucket.Get(ctx, a.key(last.Name()), maxSealedBytes)
		if err == nil {
			return bytes.HasPrefix(sealed, []byte(ageMagic)), nil
		}
	}

	snapshots, err := a.Snapshots(ctx)
	if err != nil {
		return false, err
	}
	for _, s := range slices.Backward(snapshots) {
		names, err := a.partsOf(ctx, s, anyChunks)
		if err != nil {
			return false, err
		}
		if slices.ContainsFunc(names, isDoneName) {
			return !slices.Contains(names, doneName), nil
		}
	}
	return a.isGenesisEncrypted(ctx, g)
}

func (a *Archive) isGenesisEncrypted(ctx context.Context, g *chain.Genesis) (bool, error) {
	file, err := g.MarshalFile()
	if err != nil {
		return false, err
	}
	plain, err := Keys{}.seal(file)
	if err != nil {
		return false, err
	}

	entries, err := a.cfg.Bucket.Entries(ctx, a.key(""))
	if err != nil {
		return false, fmt.Errorf("list %s: %w", a.Location(""), err)
	}
	return slices.ContainsFunc(entries, func(e bucket.Entry) bool {
		return e.Name == genesisName && e.Size >= int64(len(plain))+leastEncryptionBytes
	}), nil
}
