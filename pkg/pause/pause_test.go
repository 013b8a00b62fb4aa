package pause_test

import (
	"context"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/pkg/pause"
)

func TestAPauseEndsWithItsDurationOrItsContext(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		timeout, lasts time.Duration
		completed      bool
	}{
		"the duration passes first": {timeout: time.Hour, lasts: time.Minute, completed: true},
		"the context ends first":    {timeout: time.Second, lasts: time.Second},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			synctest.Test(t, func(t *testing.T) {
				ctx, cancel := context.WithTimeout(t.Context(), c.timeout)
				defer cancel()

				began := time.Now()
				completed := pause.For(ctx, time.Minute)
				if lasted := time.Since(began); completed != c.completed || lasted != c.lasts {
					t.Errorf("got %v after %s, want %v after %s", completed, lasted, c.completed, c.lasts)
				}
			})
		})
	}
}
