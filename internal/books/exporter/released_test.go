package exporter

import (
	"os"
	"slices"
	"testing"
)

// The exporter of each release has exported the story "a b c", and then its recovery.
func TestStoredBooksWithLostEntriesAreContinued(t *testing.T) {
	t.Parallel()
	for _, release := range []string{"0.6.0", "0.10.0"} {
		t.Run(release, func(t *testing.T) {
			t.Parallel()
			continueStoredBooks(t, "testdata/after-loss-"+release+".sql")
		})
	}
}

func continueStoredBooks(t *testing.T, file string) {
	const recovered = "a LOSS - - - b"
	dump, err := os.ReadFile(file)
	must(t, err)
	f := newShopFixture(t)
	f.load(string(dump), "--set", "ON_ERROR_STOP=1")

	f.moveTo(recovered)
	f.matchesChain(1) // before an exporter could repair anything

	f.moveTo(recovered + " d")
	s := f.session()
	if got := s.books.Losses(); !slices.Equal(got, f.node.losses) {
		t.Errorf("the books have the losses %v, want %v", got, f.node.losses)
	}
	s.books.Close()

	f.settle()
	f.matchesChain(1)
	f.shows(lostSQL, "b|02|2|t", "c|02|2|f")

	f.moveTo(recovered + " LOSS - -")
	f.settle()
	f.matchesChain(1)
	f.shows(completeSQL, "t")
	f.shows(lostSQL, "b|02|2|t", "c|02|2|f", "d|06|6|f")
}
