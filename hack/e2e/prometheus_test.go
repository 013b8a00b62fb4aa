package e2e

import (
	"cmp"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"net/http/httptest"
	"net/http/httputil"
	"net/url"
	"os"
	"os/exec"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	networkingv1 "k8s.io/api/networking/v1"
	"k8s.io/apimachinery/pkg/util/intstr"
	"k8s.io/client-go/rest"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/hack/testing/process"
)

// hurry is how many times faster than real time the alerts of these tests run: every duration in the rules is that much shorter.
// Their real durations are tested by promtool with made-up series (config/monitoring/prometheus/alerts_test.yaml).
const hurry = 30

// prometheus is a real Prometheus that finds and scrapes pods as the chart's monitors say.
type prometheus struct {
	t         *testing.T
	url       string
	namespace string
}

// prometheus starts one for the networks of a namespace, and for the operator.
func (e *env) prometheus(t *testing.T, namespace string) *prometheus {
	t.Helper()
	program := os.Getenv("POSNET_E2E_PROMETHEUS")
	if program == "" {
		t.Fatal("POSNET_E2E_PROMETHEUS is not set")
	}
	dir := t.TempDir()
	alerts, err := os.ReadFile(repository + "/config/monitoring/prometheus/alerts.yaml")
	must(t, err)
	must(t, os.WriteFile(filepath.Join(dir, "alerts.yaml"), sooner(t, delayEarlyAlerts(alerts)), 0o600))
	e.openMetrics(t, namespace)
	through := e.apiServer(t)
	config, err := yaml.Marshal(map[string]any{
		"global":     map[string]any{"scrape_interval": "1s", "evaluation_interval": "1s"},
		"rule_files": []string{"alerts.yaml"},
		"scrape_configs": slices.Concat(
			scrapes(t, "podmonitor.yaml", namespace, through),
			scrapes(t, "servicemonitor.yaml", system, through),
		),
	})
	must(t, err)
	file := filepath.Join(dir, "prometheus.yml")
	must(t, os.WriteFile(file, config, 0o600))
	address := process.Loopback(process.Ports(t, 1))
	log, err := os.Create(filepath.Join(dir, "log"))
	must(t, err)
	command := exec.CommandContext(t.Context(), program, "--config.file="+file, "--storage.tsdb.path="+filepath.Join(dir, "data"), "--web.listen-address="+address)
	command.Stdout, command.Stderr = log, log
	command.Cancel = func() error { return command.Process.Signal(os.Interrupt) }
	must(t, command.Start())
	ended := make(chan error, 1)
	go func() { ended <- command.Wait() }()
	t.Cleanup(func() {
		<-ended // the test's context has ended before
		if text, err := os.ReadFile(log.Name()); t.Failed() && err == nil {
			t.Logf("Prometheus said\n%s", text[max(0, len(text)-4000):])
		}
	})
	p := &prometheus{t: t, url: "http://" + address, namespace: namespace}
	eventually(t, "Prometheus answers", func(ctx context.Context) error {
		select {
		case err := <-ended:
			ended <- err
			text, _ := os.ReadFile(log.Name())
			t.Fatalf("Prometheus ended: %v\n%s", err, text)
		default:
		}
		_, err := p.query(ctx, "up")
		return err
	})
	return p
}

// openMetrics lets the API server's proxy read the metrics of the networks in a namespace. Their own policies admit only
// pods, and Kubernetes adds only the pod's own machine.
func (e *env) openMetrics(t *testing.T, namespace string) {
	t.Helper()
	port := networkingv1.NetworkPolicyPort{Port: new(intstr.FromInt32(desired.PrivatePort))}
	must(t, e.api.Create(t.Context(), &networkingv1.NetworkPolicy{
		Namespace: namespace, Name: "outside-metrics",
		Spec: networkingv1.NetworkPolicySpec{
			Ingress: []networkingv1.NetworkPolicyIngressRule{{Ports: []networkingv1.NetworkPolicyPort{port}}},
		},
	}))
}

// apiServer is a loopback address that passes requests on to the API server with the rights of these tests.
func (e *env) apiServer(t *testing.T) string {
	t.Helper()
	target, err := url.Parse(e.config.Host)
	must(t, err)
	transport, err := rest.TransportFor(e.config)
	must(t, err)
	server := httptest.NewServer(&httputil.ReverseProxy{Transport: transport, Rewrite: func(r *httputil.ProxyRequest) { r.SetURL(target) }})
	t.Cleanup(server.Close)
	return strings.TrimPrefix(server.URL, "http://")
}

// monitor is what a PodMonitor and a ServiceMonitor have in common.
type monitor struct {
	Kind string
	Spec struct {
		Selector            struct{ MatchLabels map[string]string }
		PodMetricsEndpoints []endpoint
		Endpoints           []endpoint
	}
}

type endpoint struct {
	Port, Path  string
	HonorLabels bool
	Relabelings []struct {
		SourceLabels             []string
		TargetLabel, Replacement string
	}
}

// scrapes does what the Prometheus operator does with a monitor, and sends the requests through the API server.
func scrapes(t *testing.T, file, namespace, through string) (configs []any) {
	t.Helper()
	text, err := os.ReadFile(repository + "/config/monitoring/" + file)
	must(t, err)
	var m monitor
	must(t, yaml.Unmarshal(text, &m))

	for _, at := range slices.Concat(m.Spec.PodMetricsEndpoints, m.Spec.Endpoints) {
		configs = append(configs, m.scrape(at, namespace, through))
	}
	return configs
}

// scrape is the configuration for one endpoint.
func (m *monitor) scrape(at endpoint, namespace, through string) map[string]any {
	role, of, port := "pod", "pod", "__meta_kubernetes_pod_container_port_name"
	if m.Kind == "ServiceMonitor" {
		role, of, port = "endpointslice", "service", "__meta_kubernetes_endpointslice_port_name"
	}
	keep := func(source, value string) map[string]any {
		return map[string]any{"action": "keep", "source_labels": []string{source}, "regex": regexp.QuoteMeta(value)}
	}
	set := func(label string, from ...string) map[string]any {
		return map[string]any{"source_labels": from, "target_label": label}
	}
	var rules []map[string]any
	for label, value := range m.Spec.Selector.MatchLabels {
		rules = append(rules, keep("__meta_kubernetes_"+of+"_label_"+regexp.MustCompile(`\W`).ReplaceAllString(label, "_"), value))
	}
	rules = append(rules, keep(port, at.Port),
		set("namespace", "__meta_kubernetes_namespace"), set("pod", "__meta_kubernetes_pod_name"),
		set("container", "__meta_kubernetes_pod_container_name"), set("instance", "__address__"))
	for _, r := range at.Relabelings {
		rule := map[string]any{"target_label": r.TargetLabel}
		if len(r.SourceLabels) > 0 {
			rule["source_labels"] = r.SourceLabels
		}
		if r.Replacement != "" {
			rule["replacement"] = r.Replacement
		}
		rules = append(rules, rule)
	}
	rules = append(rules, map[string]any{
		"source_labels": []string{"__meta_kubernetes_namespace", "__meta_kubernetes_pod_name", "__address__"},
		"regex":         `(.+);(.+);.+:(\d+)`, "target_label": "__metrics_path__",
		"replacement": "/api/v1/namespaces/$1/pods/$2:$3/proxy" + at.Path,
	}, map[string]any{"target_label": "__address__", "replacement": through})
	return map[string]any{
		"job_name": m.Kind + "/" + at.Port, "honor_labels": at.HonorLabels, "relabel_configs": rules,
		"kubernetes_sd_configs": []any{map[string]any{
			"role": role, "kubeconfig_file": os.Getenv("POSNET_TEST_KUBECONFIG"), "namespaces": map[string]any{"names": []string{namespace}},
		}},
	}
}

var earlyAlerts = regexp.MustCompile(`(?s)(alert: Posnet(?:ChainHalted|NoAPI)\n.*?for: )\w+`)

// delayEarlyAlerts keeps two alerts slower than the programs, whose timeouts are not shortened. For some seconds, a
// lost quorum looks like a halt, and hanging nodes look like a missing API. Once fired, both last for the whole outage.
func delayEarlyAlerts(rules []byte) []byte { return earlyAlerts.ReplaceAll(rules, []byte("${1}10m")) }

var lasts = regexp.MustCompile(`(\[|for: |:|offset )(\d+)([smhd])\b`)

// ahead is how far a rule looks into the future.
var ahead = regexp.MustCompile(`\* (3600|86400)\)`)

// sooner divides all durations of the rules.
func sooner(t *testing.T, rules []byte) []byte {
	t.Helper()
	rules = ahead.ReplaceAll(rules, fmt.Appendf(nil, "* $1 / %d)", hurry))
	return lasts.ReplaceAllFunc(rules, func(found []byte) []byte {
		m := lasts.FindSubmatch(found)
		n, err := strconv.Atoi(string(m[2]))
		must(t, err)
		d := time.Duration(n) * map[string]time.Duration{"s": time.Second, "m": time.Minute, "h": time.Hour, "d": 24 * time.Hour}[string(m[3])]
		return fmt.Appendf(nil, "%s%dms", m[1], max(d/hurry, 3*time.Second).Milliseconds())
	})
}

// series is one of an answer.
type series struct {
	Metric map[string]string
	Value  [2]any
}

// query asks for the value of an expression now.
func (p *prometheus) query(ctx context.Context, expression string) ([]series, error) {
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, p.url+"/api/v1/query?"+url.Values{"query": {expression}}.Encode(), nil)
	if err != nil {
		return nil, err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return nil, err
	}
	defer response.Body.Close()
	var answer struct {
		Error string
		Data  struct{ Result []series }
	}
	if err := json.NewDecoder(response.Body).Decode(&answer); err != nil {
		return nil, err
	}
	if answer.Error != "" {
		return nil, errors.New(answer.Error)
	}
	return answer.Data.Result, nil
}

// fires waits until exactly these alerts fire, each as name, name(pod) or name(reason), and have done so for some seconds with no other one.
func (p *prometheus) fires(names ...string) {
	p.t.Helper()
	slices.Sort(names)
	last := ""
	eventually(p.t, fmt.Sprintf("the alerts are %v", names), func(ctx context.Context) error {
		// The operator tells of the networks of other tests too.
		found, err := p.query(ctx, fmt.Sprintf(`count_over_time(ALERTS{alertstate="firing", namespace=%q}[5s])`, p.namespace))
		if err != nil {
			return err
		}
		var now []string
		steady := true
		for _, s := range found {
			name := s.Metric["alertname"]
			if name == "PosnetValidatorSlow" {
				continue // it depends on this machine's disk, and on whom the lottery draws within seconds
			}
			if about := cmp.Or(s.Metric["pod"], s.Metric["reason"]); about != "" {
				name += "(" + about + ")"
			}
			now = append(now, name)
			times, err := strconv.Atoi(fmt.Sprint(s.Value[1]))
			steady = steady && err == nil && times >= 4 // they are judged each second
		}
		slices.Sort(now)
		if text := fmt.Sprint(now); text != last {
			last = text
			p.t.Logf("alerts in the last seconds: %s", text)
		}
		if !slices.Equal(slices.Compact(now), names) || !steady {
			return fmt.Errorf("in the last seconds: %v", now)
		}
		return nil
	})
}
