package telemetry

import (
	"cmp"
	"context"
	"fmt"
	"io"
	"log/slog"
	"os"
	"slices"
	"strings"
	"time"

	"github.com/go-logr/logr"
	"github.com/prometheus/client_golang/prometheus"
	slogmulti "github.com/samber/slog-multi"

	"github.com/posnet/posnet/pkg/program/terminal"
)

// Format is how log lines are written to the output.
type Format string

const (
	// FormatJSON is one JSON object a line, with Datadog's reserved keys.
	FormatJSON Format = "json"
	// FormatText is slog's key=value text, for a person at a terminal; service, host and dd.* are left out.
	FormatText Format = "text"
	// FormatAuto is text when the output is a terminal, else JSON.
	FormatAuto Format = "auto"
)

// ParseFormat reads the value of a --log-format flag; the empty string means auto.
func ParseFormat(s string) (Format, error) {
	switch f := cmp.Or(Format(strings.ToLower(s)), FormatAuto); f {
	case FormatJSON, FormatText, FormatAuto:
		return f, nil
	default:
		return "", fmt.Errorf("log format %q: want json, text or auto", s)
	}
}

var levels = map[string]slog.Level{"debug": slog.LevelDebug, "info": slog.LevelInfo, "warn": slog.LevelWarn, "warning": slog.LevelWarn, "error": slog.LevelError}

// ParseLevel reads the value of a --log-level flag or of a ?level= query: debug, info, warn or error.
func ParseLevel(s string) (slog.Level, error) {
	level, ok := levels[strings.ToLower(s)]
	if !ok {
		return 0, fmt.Errorf("log level %.40q: want debug, info, warn or error", s)
	}
	return level, nil
}

// LogOptions configures where log lines go and what identifies them. The zero value logs at info to stdout, as JSON unless stdout
// is a terminal.
type LogOptions struct {
	// Output receives the lines; nil means os.Stdout. Writes are serialised.
	Output io.Writer
	// Format of the lines; empty means FormatAuto.
	Format Format
	// Level is the least severe level that is logged, at first; Logging.Level changes it while running.
	Level slog.Level
	// Service names the program ("posnet", "posnet-operator"). DD_SERVICE, when set, wins: Datadog ties logs, metrics and
	// traces together by it.
	Service string
	// Host is the machine's name; empty means os.Hostname. In a pod the lines carry none: Datadog's agent adds the machine's own, and
	// would take the pod's name for it.
	Host string
	// Getenv is where DD_ENV, DD_SERVICE and DD_VERSION are looked up; nil means os.Getenv.
	Getenv func(string) string
}

// Logging is a running log pipeline.
type Logging struct {
	// Logger is the root logger.
	Logger *slog.Logger
	// Level may be set at any time, from any goroutine.
	Level *slog.LevelVar
	// Ring holds the newest lines.
	Ring *Ring
	// Messages counts the lines written, by level; register it where the process's metrics are.
	Messages *prometheus.CounterVec
}

// NewLogging builds the pipeline.
func NewLogging(o LogOptions) *Logging {
	if o.Output == nil {
		o.Output = os.Stdout
	}
	if o.Getenv == nil {
		o.Getenv = os.Getenv
	}
	l := &Logging{
		Level:    new(slog.LevelVar),
		Ring:     &Ring{maxLines: 4096, maxSize: 1 << 20},
		Messages: NewMessageCounter(),
	}
	l.Level.Set(o.Level)
	identity := o.identity()
	output := newJSONHandler(o.Output, l.Level, identity)
	if o.Format == FormatText || (o.Format != FormatJSON && IsTerminal(o.Output)) {
		output = slog.NewTextHandler(terminal.Filter(o.Output, terminal.Lines), &slog.HandlerOptions{Level: l.Level})
	}
	sinks := slogmulti.Fanout(newJSONHandler(l.Ring, l.Level, identity), output) // the ring first: the output may block
	written := repeatHandler{Handler: sinks, messages: l.Messages, seen: &seenLines{lines: map[string]seenLine{}}}
	l.Logger = slog.New(&cleanHandler{Handler: written})
	return l
}

// SetDefault makes the pipeline that of the whole process. What libraries write with the standard library's log package comes at
// level debug: it is of no use to an operator.
func (l *Logging) SetDefault() {
	slog.SetLogLoggerLevel(slog.LevelDebug)
	slog.SetDefault(l.Logger)
}

// Logr is the pipeline for libraries that log through logr, such as controller-runtime. V(0) is info; V(1) and up are
// debug.
func (l *Logging) Logr() logr.Logger { return logr.FromSlogHandler(l.Logger.Handler()) }

// identity is the attributes that every JSON line carries.
func (o LogOptions) identity() []slog.Attr {
	service := cmp.Or(o.Getenv("DD_SERVICE"), o.Service, "posnet")
	version := cmp.Or(o.Getenv("DD_VERSION"), Build().Version)
	attrs := []slog.Attr{slog.String("service", service)}
	if o.Getenv("KUBERNETES_SERVICE_HOST") == "" {
		host, _ := os.Hostname() // without a name the host is logged as ""
		attrs = append(attrs, slog.String("host", cmp.Or(o.Host, host)))
	}
	if env := o.Getenv("DD_ENV"); env != "" {
		attrs = append(attrs, slog.String("dd.env", env))
	}
	return append(attrs, slog.String("dd.service", service), slog.String("dd.version", version))
}

// IsTerminal reports whether w is a terminal, or another character device.
func IsTerminal(w io.Writer) bool {
	f, ok := w.(*os.File)
	if !ok {
		return false
	}
	info, err := f.Stat()
	return err == nil && info.Mode()&os.ModeCharDevice != 0
}

type attrsKey struct{}

// WithAttrs returns a context whose attributes are added to everything that is logged with it, after those already there.
func WithAttrs(ctx context.Context, attrs ...slog.Attr) context.Context {
	return context.WithValue(ctx, attrsKey{}, slices.Concat(contextAttrs(ctx), attrs))
}

func contextAttrs(ctx context.Context) []slog.Attr {
	if ctx == nil { // slog's own calls without a context pass Background, but a bridge may pass nothing
		return nil
	}
	attrs, _ := ctx.Value(attrsKey{}).([]slog.Attr)
	return attrs
}

// HTTPRequest is the attributes of one served request: the object http{method,url,status_code}, and duration in
// nanoseconds, which is the unit Datadog expects under that name. more is added to the object.
func HTTPRequest(method, url string, status int, took time.Duration, more ...slog.Attr) []slog.Attr {
	request := []slog.Attr{slog.String("method", method), slog.String("url", url), slog.Int("status_code", status)}
	return []slog.Attr{slog.GroupAttrs("http", append(request, more...)...), slog.Int64("duration", took.Nanoseconds())}
}

// Optional is an attribute that is left out if its value is empty.
func Optional(key, value string) slog.Attr {
	if value == "" {
		return slog.Attr{}
	}
	return slog.String(key, value)
}

// Err is the attribute of an error; it is written as error{message,kind}. A nil error gives no attribute.
func Err(err error) slog.Attr {
	if err == nil {
		return slog.Attr{}
	}
	return slog.Any("error", err)
}
