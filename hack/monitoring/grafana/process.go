package grafana

import (
	"github.com/grafana/grafana-foundation-sdk/go/cog"
	"github.com/grafana/grafana-foundation-sdk/go/dashboard"
)

// What nodes and operator have in common as programs. Each takes the function that writes queries for them.

func processor(q func(string) string) cog.Builder[dashboard.Panel] {
	return chart("CPU usage", "In cores. Normal: below the container's limit. A flat line at the limit means throttling.",
		"suffix:cores", series{"{{pod}}", q(`max by (pod) (rate(process_cpu_seconds_total{$S}[$R]))`)})
}

// memory leaves the limit out where there is none, which Go tells as the largest number it has.
func memory(q func(string) string) cog.Builder[dashboard.Panel] {
	return chart("Memory usage", "Resident memory. The dashed line is Go's soft limit, if there is one. Normal: below it. "+
		"A process that stays above it is slow, and may be OOM-killed.", "bytes",
		series{"{{pod}}", q(`max by (pod) (process_resident_memory_bytes{$S})`)},
		series{"{{pod}} limit", q(`max by (pod) (go_gc_gomemlimit_bytes{$S} < 2^60)`)}).
		OverrideByQuery("B", []property{
			{Id: "custom.lineStyle", Value: map[string]any{"fill": "dash", "dash": []int{10, 10}}},
		})
}

func files(q func(string) string) cog.Builder[dashboard.Panel] {
	return bounded(chart("File descriptor usage", "Open files, as a share of the limit. Normal: below 80%.", "percentunit",
		series{"{{pod}}", q(`max by (pod) (process_open_fds{$S} / process_max_fds{$S})`)}).
		AxisSoftMax(0.1), step{0.8, "red"})
}

// painted gives a series a colour of its own.
func painted(colour string) []property {
	return []property{{Id: "color", Value: map[string]any{"mode": "fixed", "fixedColor": colour}}}
}
