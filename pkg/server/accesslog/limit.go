package accesslog

import (
	"context"
	"log/slog"
	"time"
)

// In each window, the log gets a few refusals of each kind from each of a few clients. The others are counted.
const (
	refusalWindow     = time.Minute
	refusalsPerClient = 5
	clientsPerKind    = 16

	otherClients = "" // the address under which the clients beyond clientsPerKind are counted
)

// Count counts a refusal, and returns the kind of its line, whose level is debug beyond the limit.
func (l *Log) Count(kind Kind, address string) Kind {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.counts == nil {
		l.counts = map[Kind]map[string]int{}
		l.timer = time.AfterFunc(refusalWindow, l.Flush)
	}
	if l.counts[kind] == nil {
		l.counts[kind] = map[string]int{}
	}

	byClient := l.counts[kind]
	if byClient[address] == 0 && len(byClient) >= clientsPerKind {
		address = otherClients
	}
	byClient[address]++
	if byClient[address] > refusalsPerClient {
		kind.Level = slog.LevelDebug
	}
	return kind
}

// Flush ends the window, and logs how many lines were suppressed.
func (l *Log) Flush() {
	l.mu.Lock()
	counts := l.counts
	if counts != nil {
		l.counts = nil
		l.timer.Stop()
	}
	l.mu.Unlock() // before logging, which may block

	for kind, byClient := range counts {
		kind.Level = slog.LevelInfo
		for address, count := range byClient {
			if count > refusalsPerClient {
				suppressed := slog.Int("suppressed", count-refusalsPerClient)
				l.Write(context.Background(), "more requests refused", kind, address, suppressed)
			}
		}
	}
}
