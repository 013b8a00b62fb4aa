package replay

import (
	"errors"
	"testing"

	"github.com/posnet/posnet/node/store"
	"github.com/posnet/posnet/pkg/program/termination"
)

func TestARestoreThatCannotFitIsRefusedBeforeItsFirstBlock(t *testing.T) {
	t.Parallel()
	c, w, r := newWorld(t, 12)
	w.Segment(1, 11)
	w.Periodic(11)
	w.Segment(12, 12)
	withFree := func(free uint64, cfg Config) outcome {
		cfg.FreeBytes = func(string) (uint64, bool) { return free, true }
		return r.with(cfg).restore()
	}
	refusal := func(free uint64, cfg Config) *SpaceError {
		t.Helper()
		cfg.OnProgress = func(Progress) { t.Error("it has begun") }
		err := withFree(free, cfg).err
		space, ok := errors.AsType[*SpaceError](err)
		if !ok || termination.Parse(termination.Message(err)).Code != termination.NoRoom {
			t.Fatalf("a restore into %d bytes is not refused", free)
		}
		return space
	}

	all := refusal(store.MinFree, Config{})
	if all.LatestFits || !refusal(all.Least-1, Config{}).LatestFits {
		t.Error("the newest snapshot is recommended if it does not fit, or is not if it does")
	}
	for _, part := range []Config{{Since: Latest}, until(3), {Before: Point{Time: c.Time(3)}}} {
		if least := refusal(store.MinFree-1, part).Least; least >= all.Least {
			t.Errorf("a part needs %d bytes, and the whole %d", least, all.Least)
		}
	}

	withFree(all.Least-1, Config{Since: Latest}).covers(c, 11, 12)
	withFree(all.Least, Config{}).covers(c, 1, 12).warns("may be too small")
	withFree(all.Ample, Config{}).covers(c, 1, 12).warns("")
}
