package addressbook_test

import (
	"maps"
	"testing"

	"github.com/posnet/posnet/internal/pay/addressbook"
)

// People write address books, and release 0.5.0 read this one with these names. Never change it.
func TestABookThatAReleaseReadKeepsItsNames(t *testing.T) {
	t.Parallel()
	book, err := addressbook.Load("testdata/0.5.0/address-book.csv")
	if err != nil {
		t.Fatal(err)
	}

	got := map[string]string{}
	for _, entry := range book.Entries() {
		got[entry.Name] = entry.Address.String()
	}
	want := map[string]string{
		"The mill":     "pos1hac4ecu4j87wagmrpa889qkf56dr9wc2fmwv2mr2ru49wyp5tnlqyg789e",
		"Carrier, Ltd": "pos1xzsusfgfmkr8jv7fpvs7latfqyxajyjvct43wxrne285xv3dfnrqh005gx",
		"Müller":       "pos15gsraw8r507hp925sda9a8da9kntve6kf2cemx4jvfc08rcdna8q9ctfny",
	}
	if !maps.Equal(got, want) {
		t.Errorf("got %v, want %v", got, want)
	}
}
