package payments

import (
	"context"
	"errors"
	"fmt"
	"time"

	"github.com/posnet/posnet/hack/bench/internal/figure"
	"github.com/posnet/posnet/hack/bench/internal/workspace"
)

const (
	// steadyRate is the payments a second at which latency is measured.
	steadyRate = 20
	// failing is the validator that fails. The payer uses validator 0.
	failing = owners - 1
	// warmup is the load before each measurement. Its 40 blocks all but certainly include a failed validator's turn.
	warmup = 2 * time.Second
	// downtime is how long each validator is down in a rolling restart, as if its pod were replaced.
	downtime = 2 * time.Second
)

// errNoReturn comes with a complete load, after which the network is not healthy again.
var errNoReturn = errors.New("the validator did not return after the load")

// validators are four validators of posnet or CometBFT. comet.Outage documents the methods.
type validators interface {
	Load(ctx context.Context, rate, callers int, meanwhile func(context.Context) error) (figure.Load, error)
	Kill(i int)
	Freeze(i int) error
	Stop(i int) error
	Start(ctx context.Context, i int) error
}

// The states of a network.
const (
	healthy = "healthy"
	rolling = "rolling"
	frozen  = "frozen"
	killed  = "killed"
)

// scenario is a load on a network in some state. It has either a rate or callers.
type scenario struct {
	state         string
	rate, callers int
}

// scenarios end with the heavy loads, whose compactions would slow the light ones.
var scenarios = []scenario{
	{state: healthy, rate: steadyRate},
	{state: rolling, rate: steadyRate},
	{state: frozen, rate: steadyRate},
	{state: killed, rate: steadyRate},
	{state: healthy, callers: manyCallers},
	{state: killed, callers: manyCallers},
}

func (s scenario) key() string {
	if s.rate > 0 {
		return s.state + "/paced"
	}
	return s.state + "/callers"
}

func (s scenario) String() string {
	if s.rate > 0 {
		return fmt.Sprintf("%s, %d a second", s.state, s.rate)
	}
	return fmt.Sprintf("%s, %d at once", s.state, s.callers)
}

// measure takes a healthy network, and leaves it healthy. duration is [Settings.Duration].
func (s scenario) measure(ctx context.Context, v validators, duration time.Duration) (figure.Load, error) {
	if s.rate > 0 {
		duration *= 2 // a light load needs longer for a p99
	}
	meanwhile := pause(duration)
	switch s.state {
	case killed:
		v.Kill(failing)
	case frozen:
		if err := v.Freeze(failing); err != nil {
			return figure.Load{}, err
		}
	case rolling:
		// The load ends with the restart, because healthy seconds after it would lower the median.
		meanwhile = func(ctx context.Context) error { return restartInTurn(ctx, v) }
	}

	if _, err := v.Load(ctx, steadyRate, 0, pause(warmup)); err != nil {
		return figure.Load{}, err
	}
	load, err := v.Load(ctx, s.rate, s.callers, meanwhile)
	if err == nil && (s.state == killed || s.state == frozen) {
		v.Kill(failing) // a node that is only resumed says that it is ready before it has caught up
		if err := v.Start(ctx, failing); err != nil {
			return load, fmt.Errorf("%w: %w", errNoReturn, err)
		}
	}
	return load, err
}

// restartInTurn restarts all validators but the payer's, each when the one before is ready.
func restartInTurn(ctx context.Context, v validators) error {
	for i := owners - 1; i > 0; i-- {
		if err := v.Stop(i); err != nil {
			return err
		}
		if err := workspace.Pause(ctx, downtime); err != nil {
			return err
		}
		if err := v.Start(ctx, i); err != nil {
			return err
		}
	}
	return nil
}

func pause(d time.Duration) func(context.Context) error {
	return func(ctx context.Context) error { return workspace.Pause(ctx, d) }
}

// ledgerValidators are the [validators] of a ledger, with the Go client as their load.
type ledgerValidators struct{ l *ledger }

func (v ledgerValidators) Kill(i int)         { v.l.Nodes[i].Kill() }
func (v ledgerValidators) Freeze(i int) error { return v.l.Nodes[i].Suspend() }
func (v ledgerValidators) Stop(i int) error   { return v.l.Nodes[i].Stop() }

func (v ledgerValidators) Start(ctx context.Context, i int) error {
	return v.l.StartReady(ctx, v.l.Nodes[i:i+1])
}

func (v ledgerValidators) restart(ctx context.Context, i int) error {
	if err := v.Stop(i); err != nil {
		return err
	}
	return v.Start(ctx, i)
}

func (v ledgerValidators) Load(
	ctx context.Context, rate, callers int, meanwhile func(context.Context) error,
) (figure.Load, error) {
	client := clientGo
	if rate > 0 {
		client = paced
	}
	s, err := v.l.run(ctx, client, job{Rate: rate, Callers: callers, Parts: 1, meanwhile: meanwhile})
	return figure.Load{Final: s.Paid, Seconds: float64(s.Paid) / s.PerSecond, P50: s.P50, P99: s.P99}, err
}
