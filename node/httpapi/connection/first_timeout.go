package connection

import (
	"context"
	"os"
	"strconv"
	"time"
)

// DefaultFirstTimeout is how long a client waits for a node before it asks the next one, or repeats its request.
// A healthy node on a busy test machine may take longer, so tests can change it. Users cannot.
const DefaultFirstTimeout = 3 * time.Second

// FirstTimeoutVariable is the environment variable with which a test sets that limit for a process, in milliseconds.
const FirstTimeoutVariable = "POSNET_TEST_FIRST_TIMEOUT_MS"

type firstTimeoutKey struct{}

// WithFirstTimeout sets that limit for the calls with this context, where tests share a process.
func WithFirstTimeout(ctx context.Context, limit time.Duration) context.Context {
	return context.WithValue(ctx, firstTimeoutKey{}, limit)
}

// FirstTimeout returns the limit of the context, or else that of the process, or else [DefaultFirstTimeout].
func FirstTimeout(ctx context.Context) time.Duration { return testLimitOr(ctx, DefaultFirstTimeout) }

// SpareWait is how long a client that asks all nodes waits for the others after the first answer. It is short, because
// every payment waits meanwhile. A test that sets the first timeout sets this limit to the same value.
func SpareWait(ctx context.Context) time.Duration { return testLimitOr(ctx, 350*time.Millisecond) }

func testLimitOr(ctx context.Context, usual time.Duration) time.Duration {
	if limit, ok := ctx.Value(firstTimeoutKey{}).(time.Duration); ok {
		return limit
	}
	if millis, err := strconv.Atoi(os.Getenv(FirstTimeoutVariable)); err == nil && millis > 0 {
		return time.Duration(millis) * time.Millisecond
	}
	return usual
}
