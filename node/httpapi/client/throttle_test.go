package client_test

import (
	"net/http"
	"sync"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/node/httpapi/api"
)

func retryingAfter(value string, b behaviour) behaviour {
	return func(r *http.Request) (*http.Response, error) {
		res, err := b(r)
		res.Header.Set("Retry-After", value)
		return res, err
	}
}

func counting(requests *atomic.Int64, b behaviour) behaviour {
	return func(r *http.Request) (*http.Response, error) {
		requests.Add(1)
		return b(r)
	}
}

func (s *scene) status() {
	if _, err := s.Status(s.t.Context()); err != nil {
		s.t.Error(err)
	}
}

func TestOneAnswerOfAnOverloadedAddressPausesAllCalls(t *testing.T) {
	t.Parallel()
	const date = "Sat, 01 Jan 2000 00:00:30 GMT" // of the fake clock
	for name, busy := range map[string]behaviour{
		"a proxy's 429": retryingAfter("30", proxy(http.StatusTooManyRequests, "<html>")),
		"a proxy's 503": retryingAfter(date, proxy(http.StatusServiceUnavailable, "<html>")),
		"a node's 429":  retryingAfter("30", refusing(api.CodeRateLimited)),
	} {
		inScene(t, one, func(s *scene) {
			var refusals atomic.Int64
			s.hosts["a"] = during(30*time.Second, counting(&refusals, busy), healthy)

			began := time.Now()
			var calls sync.WaitGroup
			for range 10 {
				calls.Go(s.status)
				synctest.Wait()
			}
			calls.Wait()
			if refusals.Load() != 1 || time.Since(began) != 30*time.Second {
				t.Errorf("%s: got %d refusals in %s, want one in 30 s", name, refusals.Load(), time.Since(began))
			}
		})
	}
}

func TestAPauseConcernsNeitherOtherNodesNorAClientThatTriesOnce(t *testing.T) {
	t.Parallel()
	inScene(t, two, func(s *scene) {
		began := time.Now()
		s.hosts["a"] = retryingAfter("30", proxy(http.StatusTooManyRequests, "<html>"))
		s.status()

		s.hosts["a"], s.hosts["b"] = healthy, down
		if _, err := s.TryingOnce().Status(s.t.Context()); err != nil || time.Since(began) > 0 {
			t.Errorf("got %v after %s", err, time.Since(began))
		}
	})
}

func TestCallsThatQueueAtAHangingNodeContinueAtTheNext(t *testing.T) {
	t.Parallel()
	inScene(t, two, func(s *scene) {
		var requests atomic.Int64
		s.hosts["a"] = counting(&requests, func(r *http.Request) (*http.Response, error) {
			<-r.Context().Done()
			return nil, r.Context().Err()
		})

		began := time.Now()
		var calls sync.WaitGroup
		for range 300 {
			calls.Go(s.status)
		}
		synctest.Wait()
		if got := requests.Load(); got != 64 {
			t.Errorf("%d requests are in flight, want 64", got)
		}

		calls.Wait()
		if took := time.Since(began); took > 6*time.Second {
			t.Errorf("the calls took %s, want at most two timeouts", took)
		}
	})
}
