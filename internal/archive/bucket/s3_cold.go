package bucket

import (
	"slices"
	"strings"
)

// Tiered is a [Bucket] with storage classes.
type Tiered interface {
	// ColdIn returns the name of an object that must be thawed before it can be read, according to the last complete
	// listing of a directory. It is empty if there was none. It makes no request.
	ColdIn(dir string) string
}

// coldClasses need thawing. GLACIER_IR, and Google's COLDLINE and ARCHIVE, can be read at once.
var coldClasses = []string{"GLACIER", "DEEP_ARCHIVE"}

func isCold(class string) bool { return slices.Contains(coldClasses, strings.ToUpper(class)) }

func (s *s3) ColdIn(dir string) string {
	found, _ := s.cold.Load(dir)
	name, _ := found.(string)
	return name
}

// noteCold takes a complete listing.
func (s *s3) noteCold(dir string, entries []Entry) {
	if i := slices.IndexFunc(entries, func(e Entry) bool { return e.cold }); i >= 0 {
		s.cold.Store(dir, entries[i].Name)
	} else {
		s.cold.Delete(dir)
	}
}
