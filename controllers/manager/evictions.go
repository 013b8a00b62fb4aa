package manager

import (
	"net/http"
	"strings"

	"k8s.io/client-go/rest"
)

// EvictOnce keeps the clients of a configuration from repeating an eviction. While a changed disruption budget is not yet
// observed, the API server asks for that after ten seconds. By then another validator may be down.
func EvictOnce(config *rest.Config) {
	config.Wrap(func(next http.RoundTripper) http.RoundTripper { return singleEvictions{next} })
}

type singleEvictions struct{ next http.RoundTripper }

// RoundTrip removes the header on which client-go repeats a request.
func (s singleEvictions) RoundTrip(request *http.Request) (*http.Response, error) {
	response, err := s.next.RoundTrip(request)
	if err == nil && request.Method == http.MethodPost && strings.HasSuffix(request.URL.Path, "/eviction") {
		response.Header.Del("Retry-After")
	}
	return response, err
}
