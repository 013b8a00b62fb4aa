package client

import (
	"errors"
	"net/http"
	"slices"

	"github.com/posnet/posnet/node/httpapi/connection"
)

// Options are further settings of a new client. [New] and [NewFailover] use the zero value.
//
// A connection directory is usually the mounted Secret of a client in a PoSNetwork's spec.api.clients. Each of its files
// may be missing or empty:
//
//	url           the nodes, with commas between them
//	token         the token
//	genesis-hash  the chain whose answers a client of several nodes accepts
//	ca.crt        certificate authorities to trust for nodes, in addition to those of the system
//	server-name   the name for which certificates are verified, instead of the host of the URL
//
// POSNET_NODE, POSNET_API_TOKEN and POSNET_API_TOKEN_FILE win over the directory that POSNET_CONNECTION_DIR names.
// The files of the token and of the authorities are read again while the client is in use.
type Options struct {
	// ConnectionDir is the connection directory to use instead of POSNET_CONNECTION_DIR. Unlike those of that
	// directory, its files take precedence over POSNET_NODE, POSNET_API_TOKEN and POSNET_API_TOKEN_FILE.
	ConnectionDir string
	// Isolated makes the client ignore these environment variables and any connection directory. Use it for nodes that
	// someone else runs, which must not receive your token.
	Isolated bool
	// HTTP sends the requests with its own TLS settings, so ca.crt and server-name have no effect. It may be nil.
	HTTP *http.Client
}

// New is [New] with these options.
func (o Options) New(address string) (*Client, error) {
	node, err := parseAddress(address)
	if err != nil {
		return nil, err
	}
	settings, err := o.settings()
	if err != nil {
		return nil, err
	}
	c, err := o.client(settings)
	if err != nil {
		return nil, err
	}

	c.base, c.user = node.base, node.user
	return c, nil
}

// NewFailover is [NewFailover] with these options.
func (o Options) NewFailover(addresses ...string) (*Client, error) {
	settings, err := o.settings()
	if err != nil {
		return nil, err
	}
	if len(addresses) == 0 {
		addresses = settings.Nodes
		if err := connection.CheckNodes(addresses); err != nil {
			return nil, err
		}
	}
	nodes, err := parseAddresses(addresses)
	if err != nil {
		return nil, err
	}
	c, err := o.client(settings)
	if err != nil {
		return nil, err
	}

	c.failover = &failover{nodes: nodes}
	c.hasDirectory = settings.Dir != ""
	if !settings.Genesis.IsZero() {
		c.failover.chain.Store(&ownChain{genesis: settings.Genesis, dir: settings.Dir})
	}
	return c, nil
}

func (o Options) settings() (*connection.Settings, error) {
	if !o.Isolated {
		return connection.Load(o.ConnectionDir)
	}
	if o.ConnectionDir != "" {
		return nil, errors.New("the options Isolated and ConnectionDir exclude each other")
	}
	return &connection.Settings{}, nil
}

// client returns a client that lacks only its nodes.
func (o Options) client(settings *connection.Settings) (*Client, error) {
	h := o.HTTP
	if h == nil {
		transport, err := settings.Transport(connection.DefaultTransport)
		if err != nil {
			return nil, err
		}
		h = &http.Client{Transport: transport}
	}

	token := newDefaultToken(settings.Token())
	return &Client{MaxAnswer: maxAnswer, Token: token.initial, token: token, http: h, record: &record{}}, nil
}

// parseAddresses returns each node once.
func parseAddresses(addresses []string) ([]*endpoint, error) {
	if len(addresses) == 0 {
		return nil, errors.New("give the URL of at least one node, like http://127.0.0.1:8050, " +
			"or a connection directory with the file url in " + connection.DirVariable)
	}

	var nodes []*endpoint
	for _, address := range addresses {
		node, err := parseAddress(address)
		if err != nil {
			return nil, err
		}
		if !slices.ContainsFunc(nodes, func(e *endpoint) bool { return e.base == node.base }) {
			nodes = append(nodes, node)
		}
	}
	return nodes, nil
}
