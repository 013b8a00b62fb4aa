// Package telemetry has what a posnet process reports about itself: its version, one structured log, and the private HTTP port that
// serves the log and the metrics.
//
// # The log
//
// [NewLogging] builds a pipeline of slog handlers:
//
//	record ─► redact ─► drop repeats, count ─► fan out ─┬─► output   one JSON object a line (or text, on a terminal)
//	                                                    └─► ring     the last lines in memory, served at /logs
//
// Redaction comes first, so that no later handler ever sees a secret. The JSON carries Datadog's reserved keys
// (timestamp, status, message, service, host, dd.env, dd.service, dd.version), which its agent maps without a pipeline.
// An attribute that holds an error becomes the object error{message,kind}; a request is logged with [HTTPRequest].
// Attributes that belong to everything done under a context travel in it: [WithAttrs].
//
// The pipeline knows nothing of a chain: the operator uses the same one (docs/decisions/README.md#2-shared-logging), through
// [Logging.Logr] where a library wants a logr.Logger.
//
// # The private port
//
// [PrivateHandler] answers /metrics, /healthz, /readyz and /logs. It is for the cluster, never for the public.
// [DebugHandler] (pprof, the log level) is served on loopback only: [ListenLoopback] refuses any other address.
package telemetry
