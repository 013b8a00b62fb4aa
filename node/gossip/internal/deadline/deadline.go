// Package deadline reads and writes a peer's stream for as long as its bytes move. A transfer of any size then succeeds on a
// thin link, and a peer that stops cannot block the other side for long.
package deadline

import (
	"io"
	"time"

	"github.com/libp2p/go-libp2p/core/network"
)

// Stall is how long a transfer may seem to stand still. That is long, because a stream waits behind the others of its connection,
// and a writer sees progress only when flow control grants more room, after 128 KiB or more. A dead connection ends much sooner.
const Stall = 2 * time.Minute

// chunkBytes is the size of a write. The reader sees nothing of one until all of it has arrived. With the multiplexer's header it
// fills one TLS record.
const chunkBytes = 16<<10 - 12

// Writer returns a writer to a stream that fails when the peer has taken nothing for [Stall].
func Writer(s network.Stream) io.Writer { return writer{s} }

type writer struct{ stream network.Stream }

func (w writer) Write(b []byte) (written int, err error) {
	for written < len(b) {
		if err := w.stream.SetWriteDeadline(time.Now().Add(Stall)); err != nil {
			return written, err
		}
		n, err := w.stream.Write(b[written:min(len(b), written+chunkBytes)])
		written += n
		if err != nil {
			return written, err
		}
	}
	return written, nil
}

// Reader reads a stream, and fails when nothing has arrived for some time.
type Reader struct {
	Stream  network.Stream
	Timeout time.Duration   // of each read; 0: none. It may be changed between reads.
	OnBytes func(count int) // is called with the size of each read; it may be nil
}

func (r *Reader) Read(b []byte) (int, error) {
	var until time.Time
	if r.Timeout > 0 {
		until = time.Now().Add(r.Timeout)
	}
	if err := r.Stream.SetReadDeadline(until); err != nil {
		return 0, err
	}

	n, err := r.Stream.Read(b)
	if r.OnBytes != nil {
		r.OnBytes(n)
	}
	return n, err
}
