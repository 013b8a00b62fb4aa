package statement_test

import (
	"context"
	"errors"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/statement"
)

// margin is a minute, and the clockDrift of the test's genesis.
const margin = 65 * time.Second

var january = statement.MonthOf(genesisTime)

func TestAPeriodWithoutALaterBlockNeedsANodeThatWasCurrentAfterItsEnd(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		after     time.Duration // from the end of the period to the node's clock
		ahead     time.Duration // of the reader's clock, before the node's
		change    func(*client.Moment)
		isRefused bool
		wait      time.Duration
	}{
		"a quiet chain":                  {after: margin},
		"a quorum with trailing members": {after: day, change: func(m *client.Moment) { m.OnlineStake, m.TrailingStake = 1, 2 }},
		"cut off before the end":         {after: -time.Millisecond, change: func(m *client.Moment) { m.OnlineStake = 0 }},
		"current, with a slow clock":     {after: -time.Hour, ahead: day},

		"cut off, with a slow clock": {after: -time.Hour, ahead: day, change: func(m *client.Moment) { m.OnlineStake = 0 }, isRefused: true},

		"at the end":        {isRefused: true, wait: margin + time.Second},
		"within the margin": {after: margin - time.Millisecond, isRefused: true, wait: time.Second},
		"no quorum":         {after: day, change: func(m *client.Moment) { m.OnlineStake = 2 }, isRefused: true},
		"catching up":       {after: day, change: func(m *client.Moment) { m.CatchingUp = true }, isRefused: true},
		"paused":            {after: day, change: func(m *client.Moment) { m.Synced = false }, isRefused: true},
		"no time":           {change: func(m *client.Moment) { m.Time = time.Time{} }, isRefused: true},
		"a moment of another node, which has more blocks": {after: day, change: func(m *client.Moment) { m.Height++ }, isRefused: true},
	} {
		t.Run(name, func(t *testing.T) {
			t.Parallel()
			n := daily(1)
			r := n.reader()
			r.Now = func() time.Time { return january.Until.Add(c.after + c.ahead) }
			r.Moment = func(context.Context) (*client.Moment, error) {
				moment := n.currentAt(january.Until.Add(c.after))
				if c.change != nil {
					c.change(moment)
				}
				return moment, nil
			}

			s, err := r.Read(t.Context(), alice, "", january)
			_, isProvisional, holdersErr := r.ClosingBalances(t.Context(), api.AssetPOS, january.Until)
			if !c.isRefused {
				require.NoError(t, err)
				holdersAgree := (holdersErr == nil && isProvisional) || (c.after < 0 && errors.Is(holdersErr, statement.ErrNotEnded))
				if !s.Provisional || !holdersAgree {
					t.Errorf("provisional: the statement %t, the holders %t (%v)", s.Provisional, isProvisional, holdersErr)
				}
				return
			}

			for _, err := range []error{err, holdersErr} {
				unseen, ok := errors.AsType[*statement.UnseenEndError](err)
				if !ok || !unseen.Reached.Equal(n.times[1]) || unseen.Wait != c.wait {
					t.Errorf("got %#v, want a refusal at %s with a wait of %s", err, n.times[1], c.wait)
				}
			}
		})
	}
}

func TestAStatementHasWhatItsNodeHasFetchedBeforeItWasCurrent(t *testing.T) {
	t.Parallel()
	n := newNode()
	r := n.reader()
	r.Moment = func(context.Context) (*client.Moment, error) {
		n.forge(time.Hour, entry(api.EntryReceived, 70))
		return n.currentAt(january.Until.Add(day)), nil
	}

	s, err := r.Read(t.Context(), alice, "", january)
	require.NoError(t, err)
	if s.Closing != s.Opening+70 {
		t.Errorf("it opens with %d and closes with %d, without the payment of 70", s.Opening, s.Closing)
	}
}

func TestALaterBlockClosesAPeriodWhateverTheStateOfTheNode(t *testing.T) {
	t.Parallel()
	r := daily(2).reader()
	r.Moment = func(context.Context) (*client.Moment, error) { return nil, errors.New("the node was asked") }

	for _, period := range []statement.Period{january, {Since: january.Since}} {
		_, err := r.Read(t.Context(), alice, "", period)
		require.NoError(t, err)
	}
}
