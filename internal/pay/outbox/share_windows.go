package outbox

import "io/fs"

// adoptGroup does nothing: files inherit the access control list of their directory.
func adoptGroup(string, fs.FileInfo) {}
