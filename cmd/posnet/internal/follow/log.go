package follow

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/telemetry"
)

// formatPlain is the default of --log-format: sentences, as other commands write them.
const formatPlain = "plain"

// logger writes to standard error, as sentences or as records. /logs has the records in both cases.
type logger struct {
	*telemetry.Logging
	cmd     *cobra.Command
	isPlain bool
}

func newLogger(cmd *cobra.Command, format string) (*logger, error) {
	options := telemetry.LogOptions{Output: io.Discard, Service: "posnet-follow"}
	if format != formatPlain {
		parsed, err := telemetry.ParseFormat(format)
		if err != nil {
			return nil, fmt.Errorf("--log-format %q: use plain, json, text or auto", format)
		}
		options.Format = parsed
		options.Output = cmd.ErrOrStderr()
	}
	return &logger{Logging: telemetry.NewLogging(options), cmd: cmd, isPlain: format == formatPlain}, nil
}

// warn writes a warning. The event is the message of its record, and the sentence is complete without it.
func (l *logger) warn(event, sentence string) {
	l.Logger.Warn(event, "detail", sentence)
	if l.isPlain {
		cli.Warn(l.cmd, sentence)
	}
}

// note is like [logger.warn], for what needs no attention.
func (l *logger) note(event, sentence string) {
	l.Logger.Info(event, "detail", sentence)
	if l.isPlain {
		cli.NewProgress(l.cmd.ErrOrStderr(), false).Note("posnet: " + sentence)
	}
}
