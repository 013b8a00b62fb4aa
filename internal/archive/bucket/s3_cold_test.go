package bucket

import (
	"fmt"
	"net/http"
	"sync/atomic"
	"testing"
)

func TestTheLastListingShowsWhichObjectsNeedThawing(t *testing.T) {
	var class atomic.Value
	b := mock(t, func(w http.ResponseWriter, _ *http.Request) {
		w.Header().Set("Content-Type", "application/xml")
		fmt.Fprintf(w, "<ListBucketResult><Contents><Key>web/a/b</Key><StorageClass>%s</StorageClass></Contents></ListBucketResult>",
			class.Load())
	})

	for _, c := range []struct{ class, want string }{
		{"GLACIER", "b"}, {"STANDARD", ""}, {"DEEP_ARCHIVE", "b"}, {"GLACIER_IR", ""}, {"ARCHIVE", ""}, {"", ""},
	} {
		class.Store(c.class)
		_, err := b.List(t.Context(), "a/")
		must(t, err)
		if got := b.ColdIn("a/"); got != c.want {
			t.Errorf("%s: the cold object is %q, want %q", c.class, got, c.want)
		}
	}
}
