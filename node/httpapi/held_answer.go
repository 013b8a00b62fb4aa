package httpapi

import (
	"net/http"
	"sync"
	"time"

	"github.com/labstack/echo/v4"
)

// chunkBytes is the size of the parts in which an answer is kept, written and freed.
const chunkBytes = 64 << 10

// spareChunks saves the garbage collector most of the cost of large answers.
var spareChunks = sync.Pool{New: func() any { return new([chunkBytes]byte) }}

// newChunk returns an empty chunk for an answer of which so many bytes are known. Most answers are short.
func newChunk(known int) []byte {
	if known < chunkBytes {
		return make([]byte, 0, known)
	}
	return spareChunks.Get().(*[chunkBytes]byte)[:0]
}

// heldAnswer is what a handler has written, until it is sent.
type heldAnswer struct {
	http.ResponseWriter // that of the connection

	response     *echo.Response
	wasCommitted bool // the response is a stream, and has begun before this part

	status int      // 0: the handler has written no header
	chunks [][]byte // all but the last have chunkBytes
	size   int      // of all chunks
}

func holdAnswer(response *echo.Response) *heldAnswer {
	return &heldAnswer{ResponseWriter: response.Writer, response: response, wasCommitted: response.Committed}
}

// capture keeps what build writes to the response. If build fails or panics, it keeps nothing.
func (a *heldAnswer) capture(build func() error) error {
	a.response.Writer = a
	succeeded := false
	defer func() {
		a.response.Writer = a.ResponseWriter
		if !succeeded {
			a.discard()
		}
	}()

	err := build()
	succeeded = err == nil
	return err
}

// discard forgets the answer, so that an error can take its place.
func (a *heldAnswer) discard() {
	a.chunks, a.size = nil, 0
	a.response.Committed = a.wasCommitted
	a.Header().Del(echo.HeaderContentType)
	a.Header().Del(echo.HeaderContentDisposition)
}

// send writes the answer to the connection. It reports all its bytes to release: each chunk once it is written, and
// the rest if the client is gone.
func (a *heldAnswer) send(isStream bool, release func(bytes int)) error {
	if a.status != 0 {
		a.ResponseWriter.WriteHeader(a.status)
	}

	for i, chunk := range a.chunks {
		if isStream {
			extendStream(http.NewResponseController(a.ResponseWriter))
		}
		if _, err := a.ResponseWriter.Write(chunk); err != nil {
			release(a.size)
			return err
		}
		a.chunks[i] = nil
		if cap(chunk) == chunkBytes {
			spareChunks.Put((*[chunkBytes]byte)(chunk[:chunkBytes]))
		}
		a.size -= len(chunk)
		release(len(chunk))
	}
	return nil
}

// extendStream gives the client of a stream time for the next write. That fails without a connection, in tests.
func extendStream(control *http.ResponseController) {
	_ = control.SetWriteDeadline(time.Now().Add(streamStall))
}

// WriteHeader implements [http.ResponseWriter].
func (a *heldAnswer) WriteHeader(status int) { a.status = status }

// Write implements [http.ResponseWriter].
func (a *heldAnswer) Write(b []byte) (int, error) {
	for rest := b; len(rest) > 0; {
		if a.size%chunkBytes == 0 {
			a.chunks = append(a.chunks, newChunk(a.size+len(rest)))
		}
		last := &a.chunks[len(a.chunks)-1]
		n := min(len(rest), chunkBytes-len(*last))
		*last = append(*last, rest[:n]...)
		a.size += n
		rest = rest[n:]
	}
	return len(b), nil
}

// Flush does nothing. Without it, a flush would reach the connection, and send a header that may be wrong.
func (a *heldAnswer) Flush() {}

// Unwrap lets a handler set the deadlines of the connection.
func (a *heldAnswer) Unwrap() http.ResponseWriter { return a.ResponseWriter }
