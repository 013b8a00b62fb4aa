package names

import "strings"

// anyTarget are the labels that a target of any job may have.
var anyTarget = setOf(booksTarget...)

// others are the metrics that both programs have from the libraries they are built with, and Prometheus itself adds: name, kind
// and own labels. Add what a new query needs.
var others = []struct {
	name, kind, labels string
}{
	{"up", "gauge", ""},
	{"scrape_duration_seconds", "gauge", ""},
	{"scrape_samples_scraped", "gauge", ""},

	{"go_gc_duration_seconds_sum", "counter", ""},
	{"go_gc_gomemlimit_bytes", "gauge", ""},
	{"go_goroutines", "gauge", ""},
	{"go_memstats_heap_inuse_bytes", "gauge", ""},
	{"go_sched_gomaxprocs_threads", "gauge", ""},
	{"process_cpu_seconds_total", "counter", ""},
	{"process_max_fds", "gauge", ""},
	{"process_open_fds", "gauge", ""},
	{"process_resident_memory_bytes", "gauge", ""},
	{"process_start_time_seconds", "gauge", ""},

	{"controller_runtime_active_workers", "gauge", "controller"},
	{"controller_runtime_max_concurrent_reconciles", "gauge", "controller"},
	{"controller_runtime_reconcile_errors_total", "counter", "controller"},
	{"controller_runtime_reconcile_panics_total", "counter", "controller"},
	{"controller_runtime_reconcile_time_seconds", "histogram", "controller"},
	{"controller_runtime_reconcile_total", "counter", "controller result"},
	{"leader_election_master_status", "gauge", "name"},
	{"rest_client_requests_total", "counter", "code method host"},
	{"workqueue_adds_total", "counter", "controller name priority"},
	{"workqueue_depth", "gauge", "controller name priority"},
	{"workqueue_longest_running_processor_seconds", "gauge", "controller name"},
	{"workqueue_queue_duration_seconds", "histogram", "controller name"},
	{"workqueue_retries_total", "counter", "controller name"},
	{"workqueue_work_duration_seconds", "histogram", "controller name"},
}

// recorded are the recording rules in alerts.yaml, with their labels.
var recorded = map[string]string{
	"posnet:operator_active":            "cluster operator pod instance",
	"posnet:network_declared:timestamp": "cluster namespace network operator",
	"posnet:network_expected":           "cluster namespace network",
	"posnet:outdated_view":              "cluster namespace network pod job instance",
	"posnet:pod_expected":               "cluster namespace network pod",
}

// foreign are beginnings of names that belong to other programs, whose labels nobody here can vouch for.
var foreign = []string{"ALERTS", "kube_", "kubelet_", "container_"}

func (k *Known) addOthers() {
	for _, o := range others {
		k.add(o.name, o.kind, anyTarget.with(strings.Fields(o.labels)...), true)
	}
	for name, labels := range recorded {
		k.add(name, "gauge", setOf(strings.Fields(labels)...), false)
	}
}

func (k *Known) find(name string) (series, bool) {
	if s, ok := k.series[name]; ok {
		return s, true
	}
	for _, begin := range foreign {
		if strings.HasPrefix(name, begin) {
			return series{labels: labelSet{any: true}}, true
		}
	}
	return series{}, false
}
