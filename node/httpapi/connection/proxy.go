package connection

import (
	"net/http"
	"net/url"
	"os"
	"regexp"
)

// podHost matches NAME-ORDINAL.NAME-p2p.NAMESPACE.svc.DOMAIN, the host by which the operator names the pod of a node.
var podHost = regexp.MustCompile(`^([^.]+)-[0-9]+\.([^.]+)-p2p\.[^.]+\.svc\.[^.]`)

// NodeProxy is the Proxy of every [http.Transport] for requests to nodes. It is [http.ProxyFromEnvironment], except that
// a pod reaches the pods of nodes directly.
//
// Some platforms give every container a proxy that cannot reach pods, and overwrite NO_PROXY. The operator passes no
// flag for this, because a changed template restarts pods.
func NodeProxy(req *http.Request) (*url.URL, error) {
	if BypassesProxy(req.URL.Hostname()) {
		return nil, nil
	}
	return http.ProxyFromEnvironment(req)
}

// BypassesProxy reports whether this program runs in a pod, and host names the pod of a node. Outside a pod, a proxy may
// be the only way into the cluster.
func BypassesProxy(host string) bool {
	inPod := os.Getenv("KUBERNETES_SERVICE_HOST") != ""
	names := podHost.FindStringSubmatch(host)
	return inPod && names != nil && names[1] == names[2]
}
