package wal

import (
	"slices"
	"testing"

	"github.com/posnet/posnet/hack/testing/hostile"
)

// fileReader reads a whole log, without and with slots.
func fileReader(slot int) hostile.Reader {
	o := Options{Label: "test", Chunk: 1024, MaxRecord: 2000, MaxSize: 16 << 10, Slot: slot}.withDefaults()
	file := encodeHeader(&o)
	for _, r := range []Record{{1, []byte("vote")}, {typeTruncate, nil}, {3, []byte("more")}} {
		file = appendFrame(file, &o, r.Type, r.Data, int64(len(file)), int64(len(file)))
	}
	frames := file[headerSize:]
	r := hostile.Reader{
		Name: "log", Samples: [][]byte{file, append(slices.Clone(file), make([]byte, 1024)...)},
		Read: func(b []byte) (any, error) {
			recs, _, _, err := scan(b, &o)
			return recs, err
		},
		Spoil: func([]byte) []hostile.Case { return nil },
		// An empty record takes as many bytes in the file as in memory, in a slice that grows.
		Factor: 8,
	}
	for _, c := range append(hostile.SpoilBytes(frames), hostile.SpoilBytes(file[:20])...) {
		r.Lies = append(r.Lies, hostile.Case{Name: c.Name + " behind the header", Bytes: slices.Concat(file[:headerSize], c.Bytes)},
			hostile.Case{Name: c.Name + " at the beginning", Bytes: c.Bytes})
	}
	return r
}

func TestLogsHoldAgainstHostileInput(t *testing.T) { // measures memory: not in parallel
	for _, r := range []hostile.Reader{fileReader(0), fileReader(64)} {
		r.Check(t)
	}
}

// FuzzScan reads a log.
func FuzzScan(f *testing.F) {
	hostile.FuzzAll(f, []hostile.Reader{fileReader(0), fileReader(64)})
}
