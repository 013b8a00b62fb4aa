package metrics

import (
	"cmp"
	"net/http"
	"slices"
	"strconv"
	"time"

	"github.com/prometheus/client_golang/prometheus"
	"github.com/prometheus/client_golang/prometheus/promauto"
)

// methods are the known methods of requests.
var methods = []string{
	http.MethodGet, http.MethodHead, http.MethodPost, http.MethodPut, http.MethodPatch, http.MethodDelete,
	http.MethodOptions,
}

// refusalCodes are the statuses with which the API refuses a client, whatever it asks for.
var refusalCodes = []int{
	http.StatusUnauthorized, http.StatusForbidden, http.StatusUpgradeRequired, http.StatusTooManyRequests,
}

// HTTP is about the public API.
type HTTP struct {
	Streams  prometheus.Gauge
	Requests *prometheus.CounterVec
	Refusals *prometheus.CounterVec
	Duration *prometheus.HistogramVec
}

func newHTTP(factory promauto.Factory) HTTP {
	m := HTTP{
		Streams: factory.NewGauge(prometheus.GaugeOpts{
			Name: "posnet_http_event_streams",
			Help: "Event streams open on the API.",
		}),
		Requests: factory.NewCounterVec(prometheus.CounterOpts{
			Name: "posnet_http_requests_total",
			Help: "API requests answered, by method, route pattern and status code.",
		}, []string{"method", "route", "code"}),
		Refusals: factory.NewCounterVec(prometheus.CounterOpts{
			Name: "posnet_http_refusals_total",
			Help: "API requests refused, by status code (401, 403, 426, 429). Those of the operator and a browser's " +
				"request before it logs in do not count.",
		}, []string{"code"}),
		Duration: factory.NewHistogramVec(withNativeBuckets(prometheus.HistogramOpts{
			Name: "posnet_http_request_duration_seconds",
			Help: "Seconds from reading an API request to the end of its answer, by route pattern; event streams " +
				"are left out.",
			Buckets: blockBuckets,
		}), []string{"route"}),
	}

	for _, code := range refusalCodes {
		m.Refusals.WithLabelValues(strconv.Itoa(code)) // from zero on, so that a rate sees the first refusal
	}
	return m
}

// Refusal counts an answer to a client if its status code is a refusal.
func (m HTTP) Refusal(code int) {
	if slices.Contains(refusalCodes, code) {
		m.Refusals.WithLabelValues(strconv.Itoa(code)).Inc()
	}
}

// Request counts and times an answered request, with the labels of [HTTP.Answers].
func (m HTTP) Request(method, route string, code int, took time.Duration) {
	m.Answers(method, route, code).Inc()
	m.Duration.WithLabelValues(cmp.Or(route, "none")).Observe(took.Seconds())
}

// Answers is the counter of answered requests. route is the pattern that they matched ("/api/v1/blocks/:id"), never
// their path; an empty one (nothing matched) counts as "none".
func (m HTTP) Answers(method, route string, code int) prometheus.Counter {
	return m.Requests.WithLabelValues(known(method, methods), cmp.Or(route, "none"), strconv.Itoa(code))
}

// WatchCertificate adds the metrics that only an API with a certificate has, and returns the counter of failed
// handshakes. expiry is that of the certificate which is served now. Call it at most once.
func (m *Metrics) WatchCertificate(expiry func() time.Time) (failures prometheus.Counter) {
	factory := promauto.With(m.Registry)
	factory.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "posnet_http_certificate_expiry_timestamp_seconds",
		Help: "When the certificate that the API serves, or a CA in its file, expires; only with TLS.",
	}, func() float64 { return float64(expiry().Unix()) })
	factory.NewGaugeFunc(prometheus.GaugeOpts{
		Name: "posnet_http_certificate_remaining_seconds",
		Help: "Seconds until the API's certificate or a CA in its file expires, for queries that cannot read a clock; only with TLS.",
	}, func() float64 { return time.Until(expiry()).Seconds() })

	return factory.NewCounter(prometheus.CounterOpts{
		Name: "posnet_http_tls_failures_total",
		Help: "TLS handshakes that a client has refused or that failed, without connections that sent nothing; only with TLS.",
	})
}
