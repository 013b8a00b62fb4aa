package outbox

import (
	"context"
	"errors"
	"fmt"
	"io/fs"
	"path/filepath"
	"time"

	"github.com/cockroachdb/pebble/v2/vfs"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/pkg/files/volume"
	"github.com/posnet/posnet/pkg/pause"
)

// ErrBusy means that another command held a lock for too long.
var ErrBusy = errors.New("another command is using the outbox")

const (
	lockFile    = "lock"
	lockTimeout = 30 * time.Second
	// shareDelay is how long another user's command may take to share a lock file that it has just created.
	shareDelay = time.Second
)

// Lock keeps other processes from changing entries until release is called. Hold it for seconds at most.
func (b *Box) Lock() (release func(), err error) {
	ctx, cancel := context.WithTimeoutCause(context.Background(), lockTimeout, fmt.Errorf("waited for %s", lockTimeout))
	defer cancel()
	return b.lock(ctx, lockFile)
}

// LockAccount keeps other processes from choosing a nonce of an account until release is called. It may be held while a
// signer works. Take it before [Box.Lock].
func (b *Box) LockAccount(ctx context.Context, account chain.Address) (release func(), err error) {
	return b.lock(ctx, "lock-"+account.String())
}

func (b *Box) lock(ctx context.Context, file string) (release func(), err error) {
	path := filepath.Join(b.dir, file)
	began := time.Now()
	for {
		lock, err := volume.Lock(vfs.Default, path)
		if err == nil {
			b.share(path)
			return func() { _ = lock.Close() }, nil
		}

		mayBeShared := errors.Is(err, fs.ErrPermission) && time.Since(began) < shareDelay
		if !errors.Is(err, volume.ErrInUse) && !mayBeShared {
			return nil, err
		}
		if !pause.For(ctx, 10*time.Millisecond) {
			return nil, fmt.Errorf("%w %s: %w", ErrBusy, b.dir, context.Cause(ctx))
		}
	}
}
