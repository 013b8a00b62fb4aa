package telemetry

import (
	"bytes"
	"cmp"
	"log/slog"
	"net/http"
	"slices"
	"strconv"
	"sync"
)

// Ring keeps the newest log lines in memory, bounded in lines and in bytes, so that the log of a pod can be read when its log shipping is
// broken. It is safe for use by many goroutines.
type Ring struct {
	mu       sync.Mutex
	lines    []ringLine // oldest first
	size     int        // bytes of the lines held
	maxLines int
	maxSize  int
}

type ringLine struct {
	level slog.Level
	text  []byte // with its newline
}

// Write keeps one line of the JSON handler, and drops the oldest ones until the bounds hold. A line above the ring's whole size is not kept.
func (r *Ring) Write(text []byte) (int, error) {
	if len(text) > r.maxSize {
		return len(text), nil
	}
	_, status, _ := bytes.Cut(text, []byte(`"status":"`)) // only the timestamp comes before it
	status, _, _ = bytes.Cut(status, []byte(`"`))
	level, err := ParseLevel(string(status))
	r.mu.Lock()
	defer r.mu.Unlock()
	for len(r.lines) == r.maxLines || r.size+len(text) > r.maxSize {
		r.size -= len(r.lines[0].text)
		r.lines[0] = ringLine{} // frees the text before the slice moves on
		r.lines = r.lines[1:]
	}
	r.lines = append(r.lines, ringLine{level, bytes.Clone(text)})
	r.size += len(text)
	return len(text), err
}

// Lines returns the newest lines of at least that level, oldest first, at most limit of them (all, if limit is 0). The
// slices must not be changed.
func (r *Ring) Lines(least slog.Level, limit int) [][]byte {
	r.mu.Lock()
	defer r.mu.Unlock()
	var found [][]byte
	for _, line := range slices.Backward(r.lines) {
		if line.level >= least {
			found = append(found, line.text)
		}
		if len(found) == limit && limit > 0 {
			break
		}
	}
	slices.Reverse(found)
	return found
}

// ServeHTTP answers GET /logs?level=warn&limit=100: newline-delimited JSON, oldest first. level is the least severe one
// wanted (debug, if left out); limit counts from the newest line (no limit, if left out).
func (r *Ring) ServeHTTP(w http.ResponseWriter, req *http.Request) {
	q := req.URL.Query()
	least, err := ParseLevel(cmp.Or(q.Get("level"), "debug"))
	if err != nil {
		writeProblem(w, http.StatusBadRequest, "bad_level", err.Error())
		return
	}
	limit, err := strconv.Atoi(q.Get("limit"))
	if q.Get("limit") != "" && (err != nil || limit < 1) {
		writeProblem(w, http.StatusBadRequest, "bad_limit", "limit: want a whole number of lines, 1 or more")
		return
	}
	w.Header().Set("Content-Type", "application/x-ndjson")
	w.Header().Set("Cache-Control", "no-store")
	for _, line := range r.Lines(least, limit) {
		if _, err := w.Write(line); err != nil {
			return // the reader has gone
		}
	}
}
