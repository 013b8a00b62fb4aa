package node

import (
	"context"
	"errors"
	"testing"
	"testing/synctest"
	"time"
)

func TestPacedCallsTakeATenthOfTheTime(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		p, start := newPacer(), time.Now()
		work := func() error {
			<-time.After(10 * time.Millisecond)
			return nil
		}
		for range 3 {
			if err := p.run(t.Context(), work); err != nil {
				t.Fatal(err)
			}
		}
		if took := time.Since(start); took != 210*time.Millisecond {
			t.Errorf("three calls took %s, want 30ms and two rests of 90ms", took)
		}

		ctx, cancel := context.WithCancel(t.Context())
		cancel()
		if err := p.run(ctx, work); !errors.Is(err, context.Canceled) {
			t.Errorf("a call that is cancelled during the rest returns %v", err)
		}
	})
}
