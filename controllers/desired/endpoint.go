package desired

import (
	"fmt"

	"github.com/posnet/posnet/api/v1alpha1"
)

// Endpoint is how programs in the cluster reach the API of a network.
type Endpoint struct {
	// HTTPS is set once every pod serves it.
	HTTPS bool
	// Host is a name of the API's Service. With HTTPS, the certificate of every pod is valid for it.
	Host string
	// CA has the authorities of that certificate in PEM. It is empty without TLS, or if those of the system suffice.
	CA []byte
}

// PlainEndpoint is the endpoint of a network without TLS.
func PlainEndpoint(n *v1alpha1.PoSNetwork) Endpoint {
	return Endpoint{Host: APIServiceName(n.Name) + "." + n.Namespace + ".svc"}
}

// Scheme is that of URLs of the API.
func (e Endpoint) Scheme() string {
	if e.HTTPS {
		return "https"
	}
	return "http"
}

// URL is the address of the API's Service.
func (e Endpoint) URL() string { return fmt.Sprintf("%s://%s:%d", e.Scheme(), e.Host, APIPort) }
