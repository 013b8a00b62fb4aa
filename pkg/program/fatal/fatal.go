// Package fatal logs the error that ends a program, also if the program has not come as far as setting up its log.
package fatal

import (
	"io"

	"github.com/posnet/posnet/pkg/telemetry"
)

// Log writes err as a JSON record, unless format, the value of --log-format, asks for text. An invalid format counts
// as auto.
//
// Write the plain line afterwards, to the same stream: operators look for it in the last 2 KiB of a container's log.
func Log(stderr io.Writer, service, format string, err error) {
	parsed, _ := telemetry.ParseFormat(format)
	if parsed == telemetry.FormatText || (parsed != telemetry.FormatJSON && telemetry.IsTerminal(stderr)) {
		return
	}
	options := telemetry.LogOptions{Output: stderr, Format: telemetry.FormatJSON, Service: service}
	telemetry.NewLogging(options).Logger.Error("fatal error, exiting", "error", err)
}
