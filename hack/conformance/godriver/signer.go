package main

import (
	"bytes"
	"crypto"
	"crypto/ed25519"
	"fmt"
	"io"
	"net/http"

	"github.com/posnet/posnet/node/chain"
)

// remoteSigner asks the suite for signatures. It has no timeout, because the client must abandon a signer that hangs.
type remoteSigner struct {
	address chain.Address
	url     string
}

func (s remoteSigner) Public() crypto.PublicKey { return ed25519.PublicKey(s.address[:]) }

func (s remoteSigner) Sign(_ io.Reader, message []byte, _ crypto.SignerOpts) ([]byte, error) {
	response, err := http.Post(s.url, "application/octet-stream", bytes.NewReader(message))
	if err != nil {
		return nil, err
	}
	defer func() { _ = response.Body.Close() }()

	if response.StatusCode != http.StatusOK {
		return nil, fmt.Errorf("the signer answered %s", response.Status)
	}
	return io.ReadAll(response.Body)
}
