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
)

func TestAFloodOfFailedHandshakesIsCountedAndHidesNoOtherRefusal(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		var out bytes.Buffer
		log := slog.New(slog.NewTextHandler(&out, nil))
		s := &Server{opts: Options{Logger: log}, refusals: refusalLimit{log: log}, closing: t.Context()}

		const flood, logged = 1000, clientsPerKind + refusalsPerClient
		for i := range flood {
			s.handshakeFailed(&net.TCPAddr{IP: net.IPv4(10, 0, byte(i/256), byte(i))}, errors.New("bad certificate"))
		}
		const line = `level=WARN msg="TLS handshake failed" error_code=tls_handshake network.client.ip=10.0.0.`
		if got := strings.Count(out.String(), line); got != logged {
			t.Errorf("%d lines, want %d: %s", got, logged, &out)
		}
		if level := s.refusals.levelOf(refusalKind{level: slog.LevelWarn, code: "other"}, "::1"); level != slog.LevelWarn {
			t.Errorf("another refusal has level %v", level)
		}

		<-time.After(refusalWindow) // of the fake clock
		synctest.Wait()
		if !strings.Contains(out.String(), fmt.Sprint("suppressed=", flood-logged)) || s.refusals.counts != nil {
			t.Errorf("it remembers %v, and has logged %s", s.refusals.counts, &out)
		}
	})
}
