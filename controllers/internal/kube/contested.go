package kube

import (
	"time"

	"github.com/posnet/posnet/controllers/internal/lists"
)

// Memory is what this package remembers of a network between reconciles. The zero value is empty.
type Memory struct {
	// writes are the times of recent writes, by kind, name and content hash.
	writes map[string][]time.Time
	// undone is the last patch of each object's metadata that admission has undone, by kind and name.
	undone map[string]string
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
