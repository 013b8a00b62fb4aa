package startup

import (
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"time"

	"github.com/posnet/posnet/hack/bench/internal/figure"
	"github.com/posnet/posnet/hack/bench/internal/proc"
	"github.com/posnet/posnet/hack/bench/internal/workspace"
)

// clusterPatience is how long a network may take to make its first block, and to be deleted.
const clusterPatience = 3 * time.Minute

// cluster is the one that 'make up' has made in this tree. It is never the current context, which may be in production.
type cluster struct {
	w                   *workspace.Workspace
	kubectl, kubeconfig string
	proxy               string // the URL of its API server; a kubectl for each request would slow the start
}

func findCluster(w *workspace.Workspace) *cluster {
	dir := filepath.Join(w.Root, ".localkube")
	c := &cluster{w: w, kubectl: filepath.Join(dir, "bin", "kubectl"), kubeconfig: filepath.Join(dir, "kubeconfig")}
	if kind, _ := os.ReadFile(filepath.Join(dir, "cluster")); strings.TrimSpace(string(kind)) == "kind" {
		c.kubeconfig += "-kind"
	}
	if _, err := os.Stat(c.kubectl); err != nil {
		c.kubectl = "kubectl"
	}
	return c
}

func (c *cluster) command(name string, args ...string) proc.Command {
	return proc.Command{Name: name, Exe: c.kubectl, Args: append([]string{"--kubeconfig", c.kubeconfig}, args...), Dir: c.w.Root}
}

func (c *cluster) run(ctx context.Context, args ...string) error {
	_, err := c.command("kubectl", append([]string{"--request-timeout=30s"}, args...)...).Run(ctx, c.w.Records)
	return err
}

func (c *cluster) isUp(ctx context.Context) bool {
	if _, err := os.Stat(c.kubeconfig); err != nil {
		return false
	}
	return c.run(ctx, "get", "crd", "posnetworks.posnet.dev") == nil
}

// applyToFirstBlock is the median time from applying the demo network until a pod shows a final block, if the cluster is up.
func applyToFirstBlock(ctx context.Context, w *workspace.Workspace, rounds int) (float64, error) {
	c := findCluster(w)
	if !c.isUp(ctx) {
		return none, context.Cause(ctx)
	}

	proxy, err := c.command("proxy", "proxy", "--port=0").Start(w.Records)
	if err != nil {
		return none, err
	}
	defer proxy.Kill()
	if err := workspace.Await(ctx, 10*time.Second, func() error { return c.findProxy(proxy) }); err != nil {
		return none, err
	}

	var times []float64
	for round := range rounds {
		seconds, err := c.apply(ctx, fmt.Sprintf("posnet-bench-%d-%d", os.Getpid(), round))
		if err != nil {
			return none, err
		}
		w.Notef("the first final block on the cluster after %.1f s", seconds)
		times = append(times, seconds)
	}
	return figure.MedianOf(times), nil
}

var servingLine = regexp.MustCompile(`Starting to serve on (\S+)\n`)

func (c *cluster) findProxy(proxy *proc.Process) error {
	if !proxy.Running() {
		return workspace.Fatal(proxy.Failure())
	}
	log, _ := os.ReadFile(proxy.Log())
	match := servingLine.FindSubmatch(log)
	if match == nil {
		return errors.New("kubectl proxy does not say where it listens")
	}
	c.proxy = "http://" + string(match[1])
	return nil
}

// apply measures one start, in a new namespace that it deletes afterwards.
func (c *cluster) apply(ctx context.Context, namespace string) (seconds float64, err error) {
	if err := c.run(ctx, "create", "namespace", namespace); err != nil {
		return 0, err
	}
	defer func() { err = errors.Join(err, c.remove(ctx, namespace)) }()

	began := time.Now()
	if err := c.run(ctx, "--namespace", namespace, "apply", "--server-side", "--filename", "config/samples/demo.yaml"); err != nil {
		return 0, err
	}
	for !c.hasBlock(ctx, namespace) {
		if time.Since(began) > clusterPatience {
			return 0, fmt.Errorf("no pod has a final block after %s", clusterPatience)
		}
		if err := workspace.Pause(ctx, 100*time.Millisecond); err != nil {
			return 0, err
		}
	}
	return time.Since(began).Seconds(), nil
}

// remove deletes a namespace, also after a signal. Then it does not wait.
func (c *cluster) remove(ctx context.Context, namespace string) error {
	if err := c.run(context.WithoutCancel(ctx), "delete", "namespace", namespace, "--wait=false"); err != nil {
		return fmt.Errorf("delete the namespace %s: %w", namespace, err)
	}
	wait := c.command("kubectl", "delete", "namespace", namespace, "--ignore-not-found", "--timeout", clusterPatience.String())
	_, err := wait.Run(ctx, c.w.Records)
	return err
}

// hasBlock reports whether any pod of the network shows a final block.
func (c *cluster) hasBlock(ctx context.Context, namespace string) bool {
	for pod := range nodes {
		url := fmt.Sprintf("%s/api/v1/namespaces/%s/pods/demo-%d:8050/proxy/api/v1/status", c.proxy, namespace, pod)
		if height(ctx, url) > 0 {
			return true
		}
	}
	return false
}

// height is 0 while a pod does not answer.
func height(ctx context.Context, url string) uint64 {
	ctx, cancel := context.WithTimeout(ctx, 2*time.Second)
	defer cancel()
	request, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return 0
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return 0
	}
	defer response.Body.Close()

	var status struct {
		Height uint64 `json:"height"`
	}
	_ = json.NewDecoder(response.Body).Decode(&status) // an error page has no height
	return status.Height
}
