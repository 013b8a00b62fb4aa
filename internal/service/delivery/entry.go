package delivery

import "regexp"

// entryID matches an id as nodes write it: height, index, line, and the beginning of the genesis hash.
var entryID = regexp.MustCompile(`^[1-9]\d*(-(0|[1-9]\d*)){2}-[0-9a-f]{8}$`)

// IsEntryID reports whether a text has the form of the id of an entry, such as 812-3-1-c1571854.
func IsEntryID(text string) bool { return entryID.MatchString(text) }
