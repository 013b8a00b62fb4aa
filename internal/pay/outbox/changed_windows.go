package outbox

import "os"

// statusChangedAt returns 0: only the time of modification counts.
func statusChangedAt(*os.File) (int64, error) { return 0, nil }
