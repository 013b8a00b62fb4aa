package pause_test

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/pkg/pause"
)

func TestEveryRepeatsUntilAnErrorOrTheEndOfItsContext(t *testing.T) {
	t.Parallel()
	failure := errors.New("failure")
	for name, c := range map[string]struct {
		failAt, calls int
		want          error
	}{
		"the second call fails": {failAt: 2, calls: 2, want: failure},
		"the context ends":      {calls: 3},
	} {
		synctest.Test(t, func(t *testing.T) {
			ctx, cancel := context.WithTimeout(t.Context(), 3500*time.Millisecond)
			defer cancel()

			calls := 0
			err := pause.Every(ctx, time.Second, func() error {
				calls++
				if calls == c.failAt {
					return failure
				}
				return nil
			})
			if !errors.Is(err, c.want) || calls != c.calls {
				t.Errorf("%s: got %v after %d calls, want %v after %d", name, err, calls, c.want, c.calls)
			}
		})
	}
}
