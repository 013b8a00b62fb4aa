package client_test

import (
	"context"
	"net/http"
	"strings"
	"sync/atomic"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/pkg/pause"
)

const spareWait = 350 * time.Millisecond

func delayed(d time.Duration, b behaviour) behaviour {
	return func(r *http.Request) (*http.Response, error) {
		if !pause.For(r.Context(), d) {
			return nil, r.Context().Err()
		}
		return b(r)
	}
}

var switchedOff = delayed(time.Hour, down)

// nodePair is a client of the nodes "first" and "second", under a fake clock.
type nodePair struct {
	*client.Client
	t        *testing.T
	warnings []string
}

func withNodePair(t *testing.T, first, second behaviour, test func(*nodePair)) {
	t.Helper()
	synctest.Test(t, func(t *testing.T) {
		h := &http.Client{Transport: hosts{"first": first, "second": second}}
		c, err := client.Options{Isolated: true, HTTP: h}.NewFailover("first", "second")
		if err != nil {
			t.Fatal(err)
		}
		p := &nodePair{Client: c, t: t}
		c.Warn = func(text string) { p.warnings = append(p.warnings, text) }
		test(p)
		pause.For(t.Context(), time.Minute) // late requests end
	})
}

func (p *nodePair) surveyTakes(want time.Duration) {
	p.t.Helper()
	began := time.Now()
	p.FindNewest(p.t.Context())
	if got := time.Since(began); got != want {
		p.t.Errorf("asking all nodes took %s, want %s", got, want)
	}
}

func (p *nodePair) hasWarned(times int, text string) {
	p.t.Helper()
	if len(p.warnings) != times || strings.Count(strings.Join(p.warnings, "\n"), text) != times {
		p.t.Errorf("got the warnings %q, want %d with %q", p.warnings, times, text)
	}
}

func TestASilentSpareIsAwaitedBrieflyAndNamedOnce(t *testing.T) {
	t.Parallel()
	withNodePair(t, healthy, switchedOff, func(p *nodePair) {
		p.surveyTakes(spareWait)
		p.surveyTakes(0)
		pause.For(p.t.Context(), time.Minute)
		p.surveyTakes(spareWait)
		p.hasWarned(1, "http://second")
	})
}

func TestANodeThatHasJustTimedOutIsNotAwaitedAgain(t *testing.T) {
	t.Parallel()
	withNodePair(t, switchedOff, healthy, func(p *nodePair) {
		if _, err := p.Status(p.t.Context()); err != nil {
			p.t.Fatal(err)
		}
		p.surveyTakes(0)
		p.hasWarned(1, "http://first")
	})
}

func TestASlowLinkMakesNoNodeLate(t *testing.T) {
	t.Parallel()
	withNodePair(t, delayed(time.Second, healthy), delayed(1300*time.Millisecond, healthy), func(p *nodePair) {
		p.surveyTakes(1300 * time.Millisecond)
		p.hasWarned(0, "http://")
	})
}

func TestALateAnswerStillRevealsALoss(t *testing.T) {
	t.Parallel()
	recovered := &branch{losses: oneLoss}
	withNodePair(t, healthy, delayed(time.Second, recovered.answer), func(p *nodePair) {
		p.surveyTakes(spareWait)
		pause.For(p.t.Context(), time.Second)
		if mark, _ := p.LossMark(); mark != oneLoss.Mark() {
			p.t.Errorf("got the mark %v, want that of the late node", mark)
		}
		p.surveyTakes(spareWait) // it is no longer skipped
	})
}

// atFirst is one behaviour for a number of requests, and then another.
func atFirst(requests int32, first, then behaviour) behaviour {
	var seen atomic.Int32
	return func(r *http.Request) (*http.Response, error) {
		if seen.Add(1) <= requests {
			return first(r)
		}
		return then(r)
	}
}

func (p *nodePair) knowsOfLoss(want bool) {
	p.t.Helper()
	if mark, _ := p.LossMark(); (mark == oneLoss.Mark()) != want {
		p.t.Errorf("got the mark %v, want the loss in it: %t", mark, want)
	}
}

func TestOneFailedRequestHidesNoLoss(t *testing.T) {
	t.Parallel()
	failures := map[string]behaviour{
		"a proxy's error": proxy(http.StatusBadGateway, "<html>"), "a refused connection": down, "no headers": proxy(http.StatusOK, "{}"),
	}
	for name, failure := range failures {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			recovered := &branch{losses: oneLoss}
			withNodePair(t, healthy, atFirst(1, failure, recovered.answer), func(p *nodePair) {
				p.surveyTakes(0)
				p.knowsOfLoss(true)
			})
		})
	}
}

func TestANodeWhoseStatusHasFailedIsAskedAgainUntilItAnswers(t *testing.T) {
	t.Parallel()
	recovered := &branch{losses: oneLoss}
	unwanted := func(r *http.Request) (*http.Response, error) {
		t.Error("a node that has answered is asked again")
		return down(r)
	}
	withNodePair(t, atFirst(1, healthy, unwanted), atFirst(3, down, atFirst(1, recovered.answer, unwanted)), func(p *nodePair) {
		p.surveyTakes(0)
		p.AskFailedNodes(p.t.Context())
		p.knowsOfLoss(false)
		p.AskFailedNodes(p.t.Context())
		p.knowsOfLoss(true)
		p.AskFailedNodes(p.t.Context())
	})
}

func TestASurveyThatRunsOutOfTimeDoesNotForgetAFailedNode(t *testing.T) {
	t.Parallel()
	recovered := &branch{losses: oneLoss}
	withNodePair(t, healthy, atFirst(2, down, atFirst(2, switchedOff, recovered.answer)), func(p *nodePair) {
		p.surveyTakes(0)
		nearlyOver, cancel := context.WithTimeout(p.t.Context(), 10*time.Millisecond)
		defer cancel()
		p.FindNewest(nearlyOver)
		p.knowsOfLoss(false)

		p.AskFailedNodes(p.t.Context())
		p.knowsOfLoss(true)
	})
}

func TestAFailedNodeThatFallsSilentIsAwaitedBrieflyAndOnce(t *testing.T) {
	t.Parallel()
	withNodePair(t, healthy, atFirst(2, down, switchedOff), func(p *nodePair) {
		p.surveyTakes(0)
		began := time.Now()
		p.AskFailedNodes(p.t.Context())
		p.AskFailedNodes(p.t.Context())
		if got := time.Since(began); got != spareWait {
			p.t.Errorf("asking again took %s, want %s", got, spareWait)
		}
	})
}

func TestOneAnswerWithoutHeadersDoesNotMakeANodeTooOld(t *testing.T) {
	t.Parallel()
	inScene(t, []string{"a"}, func(s *scene) {
		s.hosts["a"] = atFirst(1, down, atFirst(1, proxy(http.StatusOK, "{}"), healthy))
		if _, err := s.Status(s.t.Context()); err != nil {
			s.t.Errorf("got %v, want the next answer", err)
		}
	})
}

func TestARefusalDoesNotSendOtherCallsToASilentSpare(t *testing.T) {
	t.Parallel()
	withNodePair(t, refusing(api.CodeTxNotFound), switchedOff, func(p *nodePair) {
		go func() { _, _ = p.TryingOnce().Transaction(p.t.Context(), chain.Hash{1}) }()
		synctest.Wait()
		if got := p.Address(); got != "http://first" {
			p.t.Errorf("other calls begin at %s, want the first node", got)
		}
	})
}

func TestARefusedConnectionMakesNoNodeLate(t *testing.T) {
	t.Parallel()
	withNodePair(t, down, delayed(time.Second, healthy), func(p *nodePair) {
		p.surveyTakes(time.Second)
		p.hasWarned(0, "http://")
	})
}

func TestAWaitMovesOnToASilentSpareOnlyAfterItsReturn(t *testing.T) {
	t.Parallel()
	var hasReturned atomic.Bool
	spare := func(r *http.Request) (*http.Response, error) {
		if hasReturned.Load() {
			return healthy(r)
		}
		return switchedOff(r)
	}
	cutOff := func(r *http.Request) (*http.Response, error) {
		res, err := node(http.StatusOK, `{"status":"pending"}`)(r)
		res.Header.Set(api.HeaderSynced, "false")
		return res, err
	}

	withNodePair(t, delayed(2*time.Second, cutOff), spare, func(p *nodePair) {
		ctx, cancel := context.WithTimeout(p.t.Context(), 2*time.Minute)
		defer cancel()
		p.FindNewest(ctx)
		ended := make(chan error, 1)
		go func() {
			_, err := p.WaitFinal(ctx, chain.Hash{1})
			ended <- err
		}()

		for range 60 {
			pause.For(ctx, time.Second)
			if got := p.Address(); got != "http://first" {
				p.t.Errorf("other calls begin at %s, want the first node", got)
				break
			}
		}
		hasReturned.Store(true)
		if err := <-ended; err != nil {
			p.t.Errorf("got %v, want the answer of the spare", err)
		}
	})
}

func TestTwoRunningBranchesGetOneWarning(t *testing.T) {
	t.Parallel()
	for name, test := range map[string]struct {
		other    branch
		warnings int
	}{
		"the old branch runs":       {branch{}, 1},
		"another recovery runs":     {branch{losses: api.Losses{{Recovery: chain.Hash{8}}}}, 1},
		"the old branch has halted": {branch{unsynced: true}, 0},
		"both nodes have recovered": {branch{losses: oneLoss}, 0},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			recovered := &branch{losses: oneLoss}
			withNodePair(t, recovered.answer, delayed(time.Millisecond, test.other.answer), func(p *nodePair) {
				p.FindNewest(p.t.Context())
				p.FindNewest(p.t.Context())
				p.hasWarned(test.warnings, "http://first has a recovery that http://second lacks")
			})
		})
	}
}
