package kube

import (
	"time"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/controllers/internal/problem"
)

// Memory is what this package remembers of a network between reconciles. The zero value is empty.
type Memory struct {
	// writes are the times of recent writes, by kind, name and content hash.
	writes map[string][]time.Time
	// undone is the last patch of each object's metadata that admission has undone, by kind and name.
	undone map[string]string
	// rewritten is the [admittedHash] of each object that admission changes anew at each write, by kind and name.
	rewritten map[string]string

	timeouts timeouts
	turns    turns
}

const (
	// After contestedWrites of the same content within contestedWindow, another write would not help.
	contestedWrites = 5
	contestedWindow = time.Minute
)

func (k *Objects) recordWrite(writeKey string) {
	m, now := k.Memory, k.Now()
	if m.writes == nil {
		m.writes = map[string][]time.Time{}
	}
	recent := lists.Filter(m.writes[writeKey], func(t time.Time) bool { return now.Sub(t) < contestedWindow })
	m.writes[writeKey] = append(recent, now)
}

// contested reports whether the same content was written so often that another client must be reverting it.
func (k *Objects) contested(writeKey string) bool {
	times := k.Memory.writes[writeKey]
	return len(times) >= contestedWrites && k.Now().Sub(times[len(times)-contestedWrites]) < contestedWindow
}

// reverted is the problem of a contested object, such as "Service web".
func reverted(object, field string) problem.List {
	cause := "another client manages it, perhaps a second installation of the operator that watches this namespace; " +
		"leave it to one of them"
	if field == "spec.replicas" {
		cause = "a policy or an autoscaler sets its replicas; have that exempt this network, or declare what it allows"
	}
	return problem.List{problem.New(v1alpha1.ReasonObjectContested,
		"%s is reverted each time the operator corrects it (%s): %s", object, field, cause)}
}

// NotIdempotent is the problem of an object, such as "Service web", whose fields admission changes anew at each write.
func NotIdempotent(object, fields string) problem.List {
	return problem.List{problem.New(v1alpha1.ReasonObjectContested,
		"an admission policy changes %s anew at each write (%s), so the operator writes it only when it must: "+
			"make that policy idempotent, or have it exempt this network", object, fields)}
}
