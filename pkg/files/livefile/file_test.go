//go:build unix

package livefile_test

import (
	"fmt"
	"os"
	"testing"

	"github.com/posnet/posnet/pkg/files/livefile"
)

func TestAPipeIsReadOnce(t *testing.T) {
	t.Parallel()
	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	w.WriteString("7\n")
	w.Close()

	value, err := livefile.Load(parseNumber, livefile.Text(fmt.Sprint("/dev/fd/", r.Fd()), 4))
	if err != nil {
		t.Fatal(err)
	}
	if got := value.Reload(); got != (livefile.Result[int]{Value: 7}) {
		t.Errorf("a reload gives %+v, want 7 and no change", got)
	}
}
