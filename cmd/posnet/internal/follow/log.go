package follow

import (
	"fmt"
	"io"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/internal/books/follower"
	"github.com/posnet/posnet/pkg/telemetry"
)

// newLogger returns a logger that writes sentences or records to standard error. /logs has the records in both cases.
func newLogger(cmd *cobra.Command, format string) (*follower.Logger, error) {
	options := telemetry.LogOptions{Output: io.Discard, Service: logService}
	if format == cli.PlainLog {
		return &follower.Logger{
			Logging:     telemetry.NewLogging(options),
			ShowWarning: func(sentence string) { cli.Warn(cmd, sentence) },
			ShowNote:    func(sentence string) { cli.NewProgress(cmd.ErrOrStderr(), false).Note("posnet: " + sentence) },
		}, nil
	}

	parsed, err := telemetry.ParseFormat(format)
	if err != nil {
		return nil, fmt.Errorf("--log-format %q: use plain, json, text or auto", format)
	}
	options.Format = parsed
	options.Output = cmd.ErrOrStderr()
	return &follower.Logger{Logging: telemetry.NewLogging(options)}, nil
}
