package httpapi

import (
	"bytes"
	"errors"
	"fmt"
	"log/slog"
	"net"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/pkg/server/accesslog"
)

func TestAFloodOfFailedHandshakesIsCountedAndHidesNoOtherRefusal(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var out bytes.Buffer
		log := slog.New(slog.NewTextHandler(&out, nil))
		s := &Server{opts: Options{Logger: log}, accessLog: accesslog.New(log), closing: t.Context()}

		const flood, logged = 1000, 16 + 5 // the first clients, and a few lines for all others
		for i := range flood {
			s.handshakeFailed(&net.TCPAddr{IP: net.IPv4(10, 0, byte(i/256), byte(i))}, errors.New("bad certificate"))
		}
		const line = `level=WARN msg="TLS handshake failed" detail="bad certificate" ` +
			`error_code=tls_handshake network.client.ip=10.0.0.`
		if got := strings.Count(out.String(), line); got != logged {
			t.Errorf("%d lines, want %d: %s", got, logged, &out)
		}
		other := accesslog.Kind{Level: slog.LevelWarn, Code: "other"}
		if level := s.accessLog.Count(other, "::1").Level; level != slog.LevelWarn {
			t.Errorf("another refusal has level %v", level)
		}

		<-time.After(time.Minute) // of the fake clock
		synctest.Wait()
		s.handshakeFailed(&net.TCPAddr{IP: net.IPv4(10, 9, 9, 9)}, errors.New("in the next window"))
		got := out.String()
		if !strings.Contains(got, fmt.Sprint("suppressed=", flood-logged)) || !strings.Contains(got, "next window") {
			t.Errorf("it has logged %s", got)
		}
	})
}
