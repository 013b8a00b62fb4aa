package cli

import (
	"io"
	"os"

	"github.com/spf13/cobra"
	"github.com/spf13/pflag"

	"github.com/posnet/posnet/pkg/program/fatal"
)

// PlainLog is the value of --log-format for sentences instead of records.
const PlainLog = "plain"

// serviceAnnotation is the key of what [LogsAs] sets.
const serviceAnnotation = "log-service"

// LogsAs marks a command whose output is the log of the named service, so that its error becomes a record too.
func LogsAs(service string, cmd *cobra.Command) *cobra.Command {
	if cmd.Annotations == nil {
		cmd.Annotations = map[string]string{}
	}
	cmd.Annotations[serviceAnnotation] = service
	return cmd
}

// logFatal logs the error of a command that [LogsAs] has marked.
func logFatal(cmd *cobra.Command, args []string, err error) {
	service, format := cmd.Annotations[serviceAnnotation], logFormat(cmd, args)
	if service != "" && format != PlainLog {
		fatal.Log(cmd.ErrOrStderr(), service, format, err)
	}
}

// logFormat returns the format of a command's log. One without --log-format writes records only for Datadog.
func logFormat(cmd *cobra.Command, args []string) string {
	flag := cmd.Flag("log-format")
	if flag == nil {
		if os.Getenv("DD_SERVICE") == "" {
			return PlainLog
		}
		return "auto"
	}

	// The command has stopped parsing at its first bad flag, which may precede this one.
	lenient := pflag.NewFlagSet("", pflag.ContinueOnError)
	lenient.ParseErrorsAllowlist.UnknownFlags = true
	lenient.SetOutput(io.Discard)
	format := lenient.String(flag.Name, flag.Value.String(), "")
	_ = lenient.Parse(args) // the command's own error is reported
	return *format
}
