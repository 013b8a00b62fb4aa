package httpapi

import (
	"log/slog"
	"sync"
	"time"

	"github.com/posnet/posnet/node/telemetry"
)

// In each window, the log gets a few refusals of each kind from each of a few clients. The others are counted.
const (
	refusalWindow     = time.Minute
	refusalsPerClient = 5
	clientsPerKind    = 16

	otherClients = "" // the address under which the clients beyond clientsPerKind are counted
)

// refusalKind has only values that the node chooses, so clients cannot make new kinds. Each kind has its own limit, so
// a flood of one hides no other.
type refusalKind struct {
	level           slog.Level
	code, tokenName string
}

// refusalLimit keeps refused requests from flooding the log. Any goroutine may use it.
type refusalLimit struct {
	log *slog.Logger

	mu     sync.Mutex
	counts map[refusalKind]map[string]int // by the client's address; nil between two windows
	timer  *time.Timer                    // ends the window
}

// levelOf counts a refusal, and returns the level of its line: debug if it is beyond the limit.
func (l *refusalLimit) levelOf(kind refusalKind, address string) slog.Level {
	l.mu.Lock()
	defer l.mu.Unlock()
	if l.counts == nil {
		l.counts = map[refusalKind]map[string]int{}
		l.timer = time.AfterFunc(refusalWindow, l.endWindow)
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
		return slog.LevelDebug
	}
	return kind.level
}

// endWindow logs how many lines were suppressed.
func (l *refusalLimit) endWindow() {
	l.mu.Lock()
	counts := l.counts
	if counts != nil {
		l.counts = nil
		l.timer.Stop()
	}
	l.mu.Unlock() // before logging, which may block

	for kind, byClient := range counts {
		for address, count := range byClient {
			if count > refusalsPerClient {
				l.log.Info("more requests refused", "suppressed", count-refusalsPerClient, clientIP(address),
					telemetry.Optional(errorCode, kind.code), telemetry.Optional(tokenName, kind.tokenName))
			}
		}
	}
}
