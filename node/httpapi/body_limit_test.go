package httpapi_test

import (
	"fmt"
	"net/http"
	"testing"

	"github.com/posnet/posnet/node/httpapi"
)

func TestABodyThatDeclaresTooGreatALengthIsRefusedBeforeItArrives(t *testing.T) {
	t.Parallel()
	// The burst is less than a batch of the greatest size costs, so a later check would answer 429.
	w := newWorld(t, httpapi.Options{Limits: httpapi.Limits{Burst: 100}})
	addr := w.listen(t)

	for request, length := range map[string]int{
		"POST /api/v1/transaction/create": 64<<10 + 1,
		"POST /api/v1/node/attest":        64<<10 + 1,
		"POST /api/v1/transaction/batch":  4<<20 + 1,
		"PUT /api/v1/transactions":        4<<20 + 1,
	} {
		v := visit(t, here, addr)
		if _, err := fmt.Fprintf(v, "%s HTTP/1.1\r\nHost: x\r\nContent-Length: %d\r\n\r\n", request, length); err != nil {
			t.Fatal(err)
		}
		res, err := http.ReadResponse(v.answers, nil)
		if err != nil {
			t.Fatalf("%s: %v", request, err)
		}
		_ = res.Body.Close()
		if res.StatusCode != http.StatusRequestEntityTooLarge || !res.Close {
			t.Errorf("%s: status %d, closes the connection: %t; want 413 and true", request, res.StatusCode, res.Close)
		}
	}
}

func TestAClientThatSendsItsWholeBodyFirstStillReadsTheRefusal(t *testing.T) {
	t.Parallel()
	const length = 4<<20 + 1 // more than the buffers of a connection hold
	v := visit(t, here, newWorld(t, httpapi.Options{}).listen(t))

	_, err := fmt.Fprintf(v, "POST /api/v1/transaction/batch HTTP/1.1\r\nHost: x\r\nContent-Length: %d\r\n\r\n%s",
		length, make([]byte, length))
	if err != nil {
		t.Fatal(err)
	}
	res, err := http.ReadResponse(v.answers, nil)
	if err != nil {
		t.Fatal(err)
	}
	_ = res.Body.Close()
	if res.StatusCode != http.StatusRequestEntityTooLarge {
		t.Errorf("status %d, want 413", res.StatusCode)
	}
}
