package restorerules

// MaxBackupLagSeconds is for how long final blocks may be missing from a backup that still counts as current.
const MaxBackupLagSeconds = 10 * 60

const (
	// busyBlocksPerSecond is the pace of a chain that gets payments without a pause.
	busyBlocksPerSecond = 100
	// skipStep is the unit of the advice. One more of it covers the rounding, and the delay of the status.
	skipStep = 1000
	// skipMargin covers all that a current backup of a busy chain may lack.
	skipMargin = MaxBackupLagSeconds*busyBlocksPerSecond + skipStep
	// skipBefore covers blocks that spec.restore.before leaves out. A plan counts those, and refuses too few.
	skipBefore = 10_000
)

// SkipAdvice says when [Skip] is too low.
const SkipAdvice = "--skip covers ten minutes at 100 blocks a second, and must be higher if the archive was older at the loss, " +
	"or the chain faster"

// Skip is the number of empty blocks to advise after a restore. highest is the highest block that is known to have been
// final. The result is rounded to thousands, so that callers agree although one of them knows of a few more blocks.
func Skip(restored, highest uint64, endsEarly bool) uint64 {
	knownLost := max(highest, restored) - restored
	rounded := (knownLost + skipStep/2) / skipStep * skipStep
	if endsEarly {
		return rounded + skipMargin + skipBefore
	}
	return rounded + skipMargin
}
