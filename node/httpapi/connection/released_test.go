package connection_test

import (
	"slices"
	"testing"

	"github.com/posnet/posnet/node/httpapi/connection"
)

// The directory has the Secret that the operator of 0.5.0 wrote for a client, and the server name that it adds for its
// own pods. Never change it.
func TestAReleasedDirectoryGivesEverySetting(t *testing.T) {
	environment(t, nil)
	s := load(t, "testdata/0.5.0")

	const genesis = "b794d5156397cb1078899515d2d265cf6dadd0bbc33c76110195eabdb12db2d3"
	if !slices.Equal(s.Nodes, []string{"https://web-api.shop.svc:8050"}) || s.Genesis.String() != genesis {
		t.Errorf("got %+v", s)
	}

	token, err := s.Token().Current()
	must(t, err)
	if token != "a-token-for-the-tests-of-the-shop" {
		t.Errorf("got the token %q", token)
	}

	transport, err := s.Transport(connection.DefaultTransport)
	must(t, err)
	if config := transport.TLSConfig(); config.RootCAs == nil || config.ServerName != "web-api.shop.svc" {
		t.Errorf("got the authorities %v and the server name %q", config.RootCAs, config.ServerName)
	}
}
