package warnings

import (
	"strings"
	"testing"
	"time"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/replica"
	"github.com/posnet/posnet/pkg/telemetry"
)

func TestAHaltedChainSaysSinceWhenAndWhoIsMissing(t *testing.T) {
	t.Parallel()
	set := validators(t, 4) // with 1, 2, 3 and 4 POS
	v := &replica.View{Height: 12, Set: set, OnlineBy: map[chain.Address]bool{}}
	for i := range set.Len() {
		if m := set.At(i); m.Stake != 4*chain.UnitsPerPOS {
			v.OnlineBy[m.Address], v.Online = true, v.Online+m.Stake
		}
	}
	since := time.Date(2030, 1, 2, 3, 4, 5, 0, time.UTC)
	text := haltedChain(v, since)
	for i := range set.Len() {
		if m := set.At(i); strings.Contains(text, m.Address.String()) == v.OnlineBy[m.Address] {
			t.Errorf("of %s, online %v, the message is: %s", m.Address, v.OnlineBy[m.Address], text)
		}
	}
	for _, want := range []string{"block 13 ", "since 2030-01-02T03:04:05Z", "(4 POS)", "6 of 10 POS"} {
		if !strings.Contains(text, want) {
			t.Errorf("%q is missing in: %s", want, text)
		}
	}

	v.TrailingBy = map[chain.Address]bool{}
	for i := range set.Len() {
		v.TrailingBy[set.At(i).Address] = !v.OnlineBy[set.At(i).Address]
	}
	if text := haltedChain(v, since); !strings.Contains(text, "behind") || !strings.Contains(text, "(4 POS)") || strings.Contains(text, "offline") {
		t.Errorf("where the missing validator trails, the message is: %s", text)
	}

	v.Online = 7 * chain.UnitsPerPOS
	if text := haltedChain(v, since); !strings.Contains(text, "clocks") || strings.Contains(text, "offline") {
		t.Errorf("with enough stake online the message is: %s", text)
	}
	v.Version, v.OtherVersions = 1, map[chain.Address]uint64{set.At(0).Address: 2}
	for _, want := range []string{"this node wants version 1", "version 2 is proposed by " + set.At(0).Address.String()} {
		if text := haltedChain(v, since); !strings.Contains(text, want) || strings.Contains(text, "clocks") {
			t.Errorf("where versions differ, %q is missing in: %s", want, text)
		}
	}
}

func TestPayersAreToldOfAFullDiskAtOnceAlsoWhileTheOthersContinue(t *testing.T) {
	t.Parallel()
	for _, behind := range []bool{false, true} {
		m := NewMonitor(Config{
			Network:  networkWithoutPeers(t),
			Uptime:   func() time.Duration { return time.Second },
			Behind:   func() bool { return behind },
			Stuck:    func() string { return "" },
			Stopped:  func() *telemetry.Reason { return nil },
			WrongKey: func() string { return "" },
			Copies:   new(Copies),
			View:     func() *replica.View { return &replica.View{Set: validators(t, 4), DiskFull: true} },
		})

		status := api.Status{Warnings: m.check()}
		if got := status.Delay(); !strings.Contains(got, DiskFull) {
			t.Errorf("at a node that is behind (%t), a payer is told %q", behind, got)
		}
	}
}

func TestAValidatorThatCannotSignSaysWhy(t *testing.T) {
	t.Parallel()
	set := validators(t, 2)
	self, nobody := set.At(0).Address, chain.Address{1}
	for _, c := range []struct {
		self      chain.Address
		validator bool
		obstacle  replica.SigningObstacle
		want      string
	}{
		{self, true, replica.NoObstacle, ""},
		{self, true, replica.SignedAhead, "sign-state is at block 14, the chain at 12"},
		{self, true, replica.LostLog, "voted for block 13, and its consensus log lacks those votes"},
		{self, true, replica.LostLog, "needs a recovery"},
		{self, false, replica.NoObstacle, "registered with other keys"},
		{nobody, false, replica.NoObstacle, ""},
	} {
		got := CannotSign(&replica.View{Height: 12, Set: set, Validator: c.validator, Obstacle: c.obstacle, SignedHeight: 14}, c.self)
		if (got == "") != (c.want == "") || !strings.Contains(got, c.want) {
			t.Errorf("%+v: %q", c, got)
		}
	}
}

func TestATrustedBlockIsTooOldOnceStakeMayHaveLeft(t *testing.T) {
	t.Parallel()
	const day = 24 * 3_600_000
	for _, c := range []struct {
		trusted, now, unbonding uint64
		warns                   bool
	}{
		{0, 100 * day, 7 * day, false}, // it did not join by snapshot
		{90 * day, 100 * day, 0, false},
		{94 * day, 100 * day, 7 * day, false},
		{93 * day, 100 * day, 7 * day, true},
	} {
		if text := oldTrust(c.trusted, c.now, c.unbonding); (text != "") != c.warns {
			t.Errorf("%+v: %q", c, text)
		}
	}
}
