package export

import (
	"os"
	"slices"
	"testing"
)

// Release 0.6.0 has exported the story "a b c", and then its recovery.
func TestStoredBooksWithLostEntriesAreContinued(t *testing.T) {
	t.Parallel()
	const recovered = "a LOSS - - - b"
	dump, err := os.ReadFile("testdata/after-loss-0.6.0.sql")
	must(t, err)
	w := newShopWorld(t)
	w.load(string(dump), "--set", "ON_ERROR_STOP=1")

	w.moveTo(recovered + " d")
	s := w.session()
	if got := s.books.Losses(); !slices.Equal(got, w.node.losses) {
		t.Errorf("the books have the losses %v, want %v", got, w.node.losses)
	}
	s.books.Close()

	w.settle()
	w.matchesChain(1)
	w.shows(lostSQL, "b|02|2|t", "c|02|2|f")

	w.moveTo(recovered + " LOSS - -")
	w.settle()
	w.matchesChain(1)
	w.shows(completeSQL, "t")
	w.shows(lostSQL, "b|02|2|t", "c|02|2|f", "d|06|6|f")
}
