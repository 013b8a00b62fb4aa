//go:build !race || full

package replay

import (
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/archivetest"
	"github.com/posnet/posnet/internal/archive"
)

// continued returns the chain of [newWorld] with a pause after block 9.
func continued(t *testing.T, pause time.Duration) *archivetest.Chain {
	c := archivetest.New(t, "test").GrowTo(9)
	c.Pace = pause
	c.GrowTo(10)
	c.Pace = time.Second
	return c
}

func TestTheOriginalIsReadBesideARehearsal(t *testing.T) {
	t.Parallel()
	_, w, r := newWorld(t, 8)
	w.Segment(1, 8)
	rehearsal, w, record := recovered(r, archivetest.Recovery{})
	w.Segment(9, 12)
	r.verify().fails(record.ID.String())

	original := continued(t, time.Second)
	last := original.WriteTo(r.bucket).Segment(9, 10)
	r.bucket.Modified[last] = time.Now().Add(time.Second)
	r.both().cover(original, 1, 10).warn("branch of a rehearsal")

	r = r.trusting(rehearsal.Recoveries)
	r.both().fail("continued to block 10 beside the recovery")
	r.with(until(12)).restore().covers(rehearsal, 1, 12).warns("not the real chain")
}

func TestARehearsalIsRecognisedInACopyAndWithOtherRecipients(t *testing.T) {
	t.Parallel()
	_, _, r := newWorld(t, 0)
	original := continued(t, 2*time.Minute)
	original.WriteTo(r.bucket).Segment(1, 10)
	copied := r.without()
	_, w, _ := recovered(copied, archivetest.Recovery{})
	w.Segment(9, 12) // a copy has any order
	copied.verify().covers(original, 1, 10).warns("branch of a rehearsal")

	rehearsal, _, _ := recovered(r.without(), archivetest.Recovery{})
	rehearsal.WriteTo(r.bucket, archivetest.Identity(t, "other").Recipient()).Segment(9, 12)
	r = r.without(original.Key("private"))
	original.WriteTo(r.bucket)
	for name := range r.bucket.Modified {
		r.bucket.Modified[name] = rehearsal.Time(12)
	}
	r.verify().covers(original, 1, 10).warns("branch of a rehearsal")
	r.without(original.Key("blocks/"+rehearsal.Recoveries.Fingerprint().String())).verify().covers(original, 1, 10)
}

func TestARehearsalThatHasStoredNothingIsNotFollowedQuietly(t *testing.T) {
	t.Parallel()
	_, w, r := newWorld(t, 10)
	rehearsal, _, _ := recovered(r.without(), archivetest.Recovery{})
	r = r.trusting(rehearsal.Recoveries)

	w.Segment(1, 9)
	r.restore().covers(rehearsal, 1, 8).warns("if it was a rehearsal")
	w.Segment(10, 10) // above the record's empty blocks
	r.restore().fails("continued to block 10 beside the recovery")
}

func TestASecondDisasterIsRestoredBesideTheLeftoverOfARehearsal(t *testing.T) {
	t.Parallel()
	_, _, r := newWorld(t, 0)
	_, w, _ := recovered(r, archivetest.Recovery{})
	w.Segment(9, 12)
	c := continued(t, time.Hour)
	c.WriteTo(r.bucket).Segment(1, 10)
	record := c.Recover(archivetest.Recovery{})
	c.GrowTo(13).WriteTo(r.bucket).Segment(11, 13)

	r.trusting(c.Recoveries).both().cover(c, 1, 13).warn("branch of a rehearsal")
	r.restore().fails(record.ID.String())
	r.with(Config{Until: Point{Time: c.Time(10)}}).restore().covers(c, 1, 10)
}

func TestARecoveryThatHasOutlivedTheOldValidatorsIsTheChain(t *testing.T) {
	t.Parallel()
	_, _, r := newWorld(t, 0)
	continued(t, time.Hour).WriteTo(r.bucket).Segment(1, 10)
	c, _, record := recovered(r, archivetest.Recovery{})
	c.Pace = time.Hour + archive.QuietPeriod
	c.GrowTo(13).WriteTo(r.bucket).Segment(9, 13)

	r.trusting(c.Recoveries).restore().covers(c, 1, 13).warns("has outlived them")
	r.restore().fails(record.ID.String())
}

func TestOldValidatorsThatReturnBesideALongRecoveryAreNotTakenForTheChain(t *testing.T) {
	t.Parallel()
	_, _, r := newWorld(t, 0)
	c, _, record := recovered(r, archivetest.Recovery{})
	c.Pace = time.Hour
	c.GrowTo(13).WriteTo(r.bucket).Segment(9, 13)

	continued(t, time.Hour+5*time.Minute).WriteTo(r.bucket).Segment(1, 10)
	r.restore().fails(record.ID.String())
}

func TestACarriedBlockDoesNotDateARecovery(t *testing.T) {
	t.Parallel()
	_, _, r := newWorld(t, 0)
	continued(t, time.Hour).WriteTo(r.bucket).Segment(1, 10)
	c, w, record := recovered(r, archivetest.Recovery{Carry: true})
	r.bucket.Modified[w.Segment(9, 9)] = c.Time(9).Add(2 * time.Hour)

	r.restore().fails(record.ID.String())
	r.trusting(c.Recoveries).restore().covers(c, 1, 9)
}
