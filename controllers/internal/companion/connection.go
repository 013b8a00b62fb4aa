package companion

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/lists"
	"github.com/posnet/posnet/controllers/internal/preflight"
	"github.com/posnet/posnet/node/archive/progress"
	"github.com/posnet/posnet/pkg/files/tokenfile"
)

const (
	connectionDir = "/etc/posnet/reader"
	urlKey        = "url"
	// serverNameKey has the name for which the certificate of a node is verified, since its own address is dialled.
	serverNameKey = "server-name"
	// connectionAnnotation on a running pod changes with all that it reads again. It triggers a refresh of the volumes.
	connectionAnnotation = v1alpha1.Group + "/connection"
)

var errNoEndpoint = errors.New("it is not created until the certificate of spec.api.tlsSecret is in use")

// connection is how a companion reaches the API. Its program reads the token and the authorities again, so they can
// change while it runs.
type connection struct {
	nodes  []string          // the address of each pod, which begins with the archive pods
	domain string            // of those addresses
	files  map[string][]byte // of its connection directory; empty if it needs none
	salt   string            // the UIDs of the Secrets from which tokens are derived
}

// readOnce is what a program takes from the directory only at its start.
func (c *connection) readOnce() []string {
	names := slices.DeleteFunc(slices.Sorted(maps.Keys(c.files)), func(name string) bool { return name == progress.DesksFile })
	return append(names, string(c.files[serverNameKey]))
}

func (r *Runner) connection(ctx context.Context, spec *Spec) (connection, error) {
	c := connection{files: map[string][]byte{}, domain: desired.NodeDomain(r.Nodes)}
	if !spec.ReadsAPI {
		return c, nil
	}

	stored := &corev1.Secret{}
	if _, err := r.Cluster.Get(ctx, readerName(r.Nodes.Network.Name, spec.Name), stored); err != nil {
		return c, err
	}
	endpoint, err := r.endpoint(ctx, spec, stored)
	if err != nil {
		return c, err
	}

	nodes := r.Nodes
	nodes.ClusterDomain, err = r.clusterDomain(ctx, spec)
	if err != nil {
		return c, err
	}
	c.nodes, c.domain = desired.NodeAddresses(nodes, r.Pods), desired.NodeDomain(nodes)
	if endpoint.HTTPS {
		c.useTLS(endpoint)
	}
	if err := r.addToken(ctx, &c, spec, stored); err != nil {
		return c, err
	}
	err = r.addDesks(ctx, &c, spec)
	return c, err
}

// addToken adds one that the nodes accept, if they require any. stored is the last connection directory.
func (r *Runner) addToken(ctx context.Context, c *connection, spec *Spec, stored *corev1.Secret) error {
	if r.TokenSecret == "" {
		return nil
	}

	tokens, err := r.Cluster.Resolve(ctx, preflight.Reference{Kind: preflight.Secret, Name: r.TokenSecret})
	if err != nil {
		return err
	}
	choose, needed := readerToken, "a token"
	if spec.Submits {
		choose, needed = submitterToken, "a token that is not read-only"
	}
	token := choose(tokens.Data[desired.TokenKey], tokenfile.First(stored.Data[desired.TokenKey]))
	switch {
	case token != "":
		c.files[desired.TokenKey] = []byte(token + "\n")
		c.salt = tokens.UID
	case !spec.Stopped:
		return fmt.Errorf("the API requires %s, and Secret %s has none under the key %q: add one",
			needed, r.TokenSecret, desired.TokenKey)
	}
	return nil
}

// addDesks adds [Spec].Desks. It leaves out one whose Secret has no token, which cannot run either.
func (r *Runner) addDesks(ctx context.Context, c *connection, spec *Spec) error {
	if len(spec.Desks) == 0 {
		return nil
	}

	list := []byte("# NAME URL TOKEN\n")
	for _, desk := range spec.Desks {
		tokens, err := r.Cluster.Resolve(ctx, preflight.Reference{Kind: preflight.Secret, Name: desk.TokenSecret})
		if err != nil {
			return err
		}
		if token := readerToken(tokens.Data[desired.TokenKey], ""); token != "" {
			list = fmt.Appendln(list, desk.Name, desk.URL, token)
			c.salt += tokens.UID
		}
	}

	if len(c.files) == 0 { // a directory needs a setting for the nodes, although --node overrides it
		c.files[urlKey] = []byte(c.nodes[0])
	}
	c.files[progress.DesksFile] = list
	return nil
}

// clusterDomain is the one in which a companion seeks the nodes. A pod that is ready keeps its own, so that another value
// restarts none that works. One that reaches no node is not ready after half a minute.
func (r *Runner) clusterDomain(ctx context.Context, spec *Spec) (string, error) {
	if spec.MetricsPort == "" { // it has no readiness probe
		return r.Nodes.ClusterDomain, nil
	}
	pods, err := r.pods(ctx, spec)
	if err != nil {
		return "", err
	}

	ready := lists.Find(pods, func(p corev1.Pod) bool { return ownContainer(&p).Ready })
	own := lists.Find(ready.Spec.Containers, func(c corev1.Container) bool { return c.Name == spec.Name })
	nodes := lists.Find(own.Args, func(arg string) bool { return strings.HasPrefix(arg, nodeFlag) })
	_, service, _ := strings.Cut(nodes, ".") // without the flag and the first pod's name
	return cmp.Or(desired.ClusterDomainIn(service), r.Nodes.ClusterDomain), nil
}

// endpoint is that of the API. While that is unknown, it is the one in the stored connection directory.
func (r *Runner) endpoint(ctx context.Context, spec *Spec, stored *corev1.Secret) (desired.Endpoint, error) {
	if r.Endpoint != nil {
		return *r.Endpoint, nil
	}
	exists, err := r.Cluster.Get(ctx, FilesName(r.Nodes.Network.Name, spec.Name), &corev1.ConfigMap{})
	if err != nil || !exists {
		return desired.Endpoint{}, cmp.Or(err, errNoEndpoint)
	}

	host := string(stored.Data[serverNameKey])
	return desired.Endpoint{HTTPS: host != "", Host: host, CA: stored.Data[v1alpha1.CAKey]}, nil
}

func (c *connection) useTLS(endpoint desired.Endpoint) {
	for i := range c.nodes {
		c.nodes[i] = "https://" + c.nodes[i]
	}
	c.files[serverNameKey] = []byte(endpoint.Host)
	if len(endpoint.CA) > 0 {
		c.files[v1alpha1.CAKey] = endpoint.CA
	}
}

// readerToken returns a read-only token that nodes with this list accept, or "" if the list has no token. It is derived
// from one of the list, so their Secret, which may be the owner's, need not change. The current one stays while it is
// valid, because the nodes may not have read a newer one yet.
func readerToken(list []byte, current string) string {
	valid, _ := tokenfile.Parse(list)
	switch {
	case len(valid) == 0:
		return ""
	case slices.ContainsFunc(valid, func(t tokenfile.Token) bool { return tokenfile.Derived(t.Secret) == current }):
		return current
	}
	return tokenfile.Derived(tokenfile.First(list))
}

// submitterToken returns a token of the list that may submit transactions, or "" if it has none. The current one stays as
// in readerToken.
func submitterToken(list []byte, current string) string {
	valid, _ := tokenfile.Parse(list)
	valid = slices.DeleteFunc(valid, func(t tokenfile.Token) bool { return t.ReadOnly })
	switch {
	case len(valid) == 0:
		return ""
	case slices.ContainsFunc(valid, func(t tokenfile.Token) bool { return t.Secret == current }):
		return current
	}
	return valid[0].Secret
}

func mountConnection(pod *corev1.PodSpec, secret string) {
	source := &corev1.SecretVolumeSource{SecretName: secret, DefaultMode: new(int32(0o440))}
	mount(pod, "reader", connectionDir, corev1.VolumeSource{Secret: source})

	c := &pod.Containers[0]
	c.Env = append(c.Env, corev1.EnvVar{Name: "POSNET_CONNECTION_DIR", Value: connectionDir})
}

// refresh makes the kubelet update the volumes of a pod now, if what the program reads again has changed. By itself it
// takes about a minute, during which the nodes may refuse the old token.
func (r *Runner) refresh(ctx context.Context, pod *corev1.Pod, reread []any) error {
	if len(reread) == 0 || r.Nodes.Network.Spec.Paused {
		return nil
	}
	version, err := digest(reread...)
	if err != nil {
		return err
	}

	next := pod.DeepCopy()
	metav1.SetMetaDataAnnotation(&next.ObjectMeta, connectionAnnotation, version)
	return r.patchPod(ctx, pod, next)
}
