package warnings

import (
	"context"
	"log/slog"
	"maps"
	"slices"
	"time"
)

// settleTime is how long a problem must stay resolved before its end is logged, so that one that comes and goes is a
// single incident.
const settleTime = 5 * time.Second

// incidentKind says how a kind of problem is logged.
type incidentKind struct {
	level        slog.Level    // of the beginning; the end has level info
	after        time.Duration // how long checks must find it before it is logged: every start has some for a moment
	begins, ends string        // the messages
}

// problem is what one check has found.
type problem struct {
	incidentKind
	lasted  time.Duration // how long it exists before a check can find it
	subject []any         // attributes of both lines
	details []any         // attributes of the beginning

	// resolved is asked once checks no longer find the problem. That alone is no proof: a worse one may hide it.
	resolved func(*observation) bool
}

// incident is a problem over time. Its times are uptimes.
type incident struct {
	problem
	foundAt    time.Duration
	resolvedAt time.Duration // 0 while it lasts
	logged     bool
}

// incidents logs the beginning and the end of each problem that lasts.
type incidents struct {
	log  *slog.Logger
	open map[string]*incident
}

// update takes the problems of a check, by keys that stay the same from check to check.
func (l *incidents) update(o *observation, found map[string]problem) {
	for key := range found {
		if l.open[key] == nil {
			l.open[key] = &incident{foundAt: o.now}
		}
	}

	for _, key := range slices.Sorted(maps.Keys(l.open)) {
		i := l.open[key]
		p, present := found[key]
		switch {
		case present:
			i.problem, i.resolvedAt = p, 0
			l.beginIfDue(i, o.now)
		case !i.logged:
			delete(l.open, key)
		case !i.resolved(o):
			i.resolvedAt = 0
		case i.resolvedAt == 0:
			i.resolvedAt = o.now
		case o.now-i.resolvedAt >= settleTime:
			l.log.With(i.subject...).Info(i.ends, "duration", i.age(i.resolvedAt))
			delete(l.open, key)
		}
	}
}

func (l *incidents) beginIfDue(i *incident, now time.Duration) {
	if i.logged || now-i.foundAt < i.after {
		return
	}
	i.logged = true

	// The time also tells two incidents apart, of which the log would otherwise drop the second as a repetition.
	since := time.Now().Add(-i.age(now)).UTC().Format(time.RFC3339)
	l.log.With(i.subject...).With("since", since).Log(context.Background(), i.level, i.begins, i.details...)
}

func (i *incident) age(now time.Duration) time.Duration {
	return (now - i.foundAt + i.lasted).Round(time.Second)
}
