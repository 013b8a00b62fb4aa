package node

import (
	"cmp"
	"crypto/rand"
	"errors"
	"fmt"
	"net/netip"
	"net/url"
	"os"
	"path/filepath"

	"github.com/posnet/posnet/node/explorer"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/internal/datadir"
	"github.com/posnet/posnet/node/internal/livesettings"
	"github.com/posnet/posnet/node/internal/measure"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/pkg/files/durable"
)

// APISettings are what clients of the API may do. Zero values are the defaults of [httpapi.Limits].
type APISettings struct {
	CORSOrigins    []string // origins whose pages may read the API; "*" is all
	TrustedProxies []string // networks, as 10.0.0.0/8, whose X-Forwarded-For names the client
	Rate           float64  // requests a second of one client address
	Burst          int      // and at once
	Streams        int      // of events open at once, a sixteenth of them for one address
	TokenFile      string   // tokens of which clients need one; empty: they need none, unless the chain is private
	TLSCert        string   // PEM file of the certificate and its chain; empty: the API serves plain HTTP
	TLSKey         string   // PEM file of the certificate's key
	PlainHTTP      string   // who may use plain HTTP despite the certificate: none, local or all; empty: none
}

func (s *APISettings) check() error {
	if (s.TLSCert == "") != (s.TLSKey == "") {
		return errors.New("set both --api-tls-cert and --api-tls-key, or neither")
	}
	if _, err := s.plainHTTP(); err != nil {
		return err
	}
	for _, origin := range s.CORSOrigins {
		u, err := url.Parse(origin)
		if origin != "*" && (err != nil || u.Scheme == "" || u.Host == "" || u.Path != "") {
			return fmt.Errorf("--cors-origin %q is not an origin: write it like https://shop.example, without a path, or * for all", origin)
		}
	}
	_, err := s.proxies()
	return err
}

func (s *APISettings) proxies() (all []netip.Prefix, err error) {
	for _, text := range s.TrustedProxies {
		p, err := netip.ParsePrefix(text)
		if a, other := netip.ParseAddr(text); other == nil {
			p, err = a.Prefix(a.BitLen())
		}
		if err != nil {
			return nil, fmt.Errorf("--trusted-proxy %q is not a network: write it like 10.0.0.0/8 or 192.0.2.7", text)
		}
		all = append(all, p)
	}
	return all, nil
}

// plainHTTP returns who may use the API without TLS.
func (s *APISettings) plainHTTP() (*httpapi.PlainHTTP, error) {
	plain, err := livesettings.ParsePlainHTTP(cmp.Or(s.PlainHTTP, "none"))
	if err != nil {
		return nil, fmt.Errorf("--api-plain-http %w", err)
	}
	if *plain == httpapi.PlainHTTPLocal && s.TLSCert == "" {
		return nil, errors.New("--api-plain-http local needs --api-tls-cert: without a certificate, every client gets plain HTTP")
	}
	return plain, nil
}

func (p *process) newAPI() (*httpapi.Server, error) {
	settings := &p.cfg.API
	proxies, err := settings.proxies()
	if err != nil {
		return nil, err
	}
	options := httpapi.Options{
		CORSOrigins:    settings.CORSOrigins,
		TrustedProxies: proxies,
		PrivateChain:   p.cfg.PrivateChain,
		Limits: httpapi.Limits{
			Rate:          settings.Rate,
			Burst:         settings.Burst,
			Streams:       settings.Streams,
			ClientStreams: settings.Streams / 16, // so that one client cannot take them all
			Connections:   p.files.api,
		},
		Logger:   p.log,
		Metrics:  &p.metrics.HTTP,
		Refused:  measure.Admissions{Metrics: &p.metrics.Mempool}.Refused,
		Ready:    p.status.isReady,
		Recovery: p.status.recoveryReport,
		Feed:     func() httpapi.Feed { return p.status.chain.Load().feed },
	}

	if settings.TokenFile != "" {
		options.Tokens = p.live.APITokens()
	}
	if certificate := p.live.Certificate(); certificate != nil {
		options.Certificate = certificate.Get
		options.PlainHTTP = p.live.PlainHTTP
		options.TLSFailures = p.metrics.WatchCertificate(certificate.Expiry)
	}

	if !p.cfg.NoExplorer {
		faucet, err := p.loadFaucetKey()
		if err != nil {
			return nil, err
		}
		options.Site = explorer.New(p.status, explorer.Options{
			FaucetKey: faucet, Names: p.live.AccountNames, Recoveries: p.adopter.Adopted,
		})
	}
	return httpapi.New(p.status, options)
}

// loadFaucetKey returns the zero key if the node has no faucet. One with tokens has none, because browsers only read there.
func (p *process) loadFaucetKey() (keys.PrivateKey, error) {
	if p.cfg.FaucetKeyFile == "" {
		return keys.PrivateKey{}, nil
	}
	if p.cfg.API.TokenFile != "" {
		p.log.Info("the explorer has no faucet, because the API requires a token, as on a private chain")
		return keys.PrivateKey{}, nil
	}
	key, err := p.cfg.givenKeys.load(p.cfg.FaucetKeyFile, p.log)
	if err != nil {
		return keys.PrivateKey{}, fmt.Errorf("--faucet-key-file: %w", err)
	}
	return key, nil
}

// useOwnAPITokens gives a node without a token file the one in its data directory, which it creates with one token if
// it is missing. After a crash the file is complete or missing.
func (c *Config) useOwnAPITokens() error {
	own := c.OwnTokenFile()
	c.API.TokenFile = cmp.Or(c.API.TokenFile, own)
	if filepath.Clean(c.API.TokenFile) != own { // --api-token-file may name it too
		return nil
	}

	_, err := os.Lstat(c.API.TokenFile)
	if !errors.Is(err, os.ErrNotExist) {
		return nil // reading the file reports any other error
	}
	if err := datadir.Create(c.DataDir); err != nil {
		return err
	}

	var secret [32]byte
	rand.Read(secret[:]) // it never fails
	if err := durable.Replace(c.API.TokenFile, fmt.Appendf(nil, "%x\n", secret)); err != nil {
		return fmt.Errorf("create the API's token: %w", err)
	}
	c.Log.Logger.Info("API token generated", "file", c.API.TokenFile)
	return nil
}
