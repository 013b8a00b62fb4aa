package restorerules

const (
	// skipMargin covers a backup that was current, which lacks seconds of payments or five minutes of empty blocks.
	skipMargin = 1000
	// skipMarginBefore also covers blocks that spec.restore.before leaves out. A plan counts those, and refuses too few.
	skipMarginBefore = 10_000
)

// SkipAdvice says when [Skip] is too low.
const SkipAdvice = "--skip must exceed the archive's age at the loss, in seconds, times the chain's blocks per second"

// Skip is the number of empty blocks to advise after a restore. highest is the highest block that is known to have been
// final. The result is rounded to thousands, so that callers agree although one of them knows of a few more blocks.
func Skip(restored, highest uint64, endsEarly bool) uint64 {
	knownLost := max(highest, restored) - restored
	rounded := (knownLost + skipMargin/2) / skipMargin * skipMargin
	if endsEarly {
		return rounded + skipMarginBefore
	}
	return rounded + skipMargin
}
