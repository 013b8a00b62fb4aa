package client

import (
	"errors"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/posnet/posnet/internal/connection"
	"github.com/posnet/posnet/node/httpapi/api"
)

// tokenTrial is for how long after the first answer a refused token is an error, unless a node has accepted one. Most
// clients begin with a request that needs none, and a command with a wrong token should not wait for its timeout.
const tokenTrial = 10 * time.Second

// openPaths are those that a node may answer without looking at the token.
var openPaths = map[string]bool{
	"/ping/": true, "/node": true, "/node/attest": true,
	"/status": true, "/validators": true, "/genesis": true, "/params": true, "/blockchain/": true,
}

// record is what has worked for a client and its copies. An error that means a wrong setting at first is temporary once
// the same settings have worked.
type record struct {
	mu            sync.Mutex
	firstAnswer   time.Time // zero: no node has answered
	tokenAccepted bool
	paths         map[string]bool // those without parameters that a node has served
}

// note records the result of a request. path may be empty if it has parameters.
func (r *record) note(path string, err error) {
	if !showsWorkingNode(err) {
		return
	}

	r.mu.Lock()
	defer r.mu.Unlock()

	if r.firstAnswer.IsZero() {
		r.firstAnswer = time.Now()
		r.paths = map[string]bool{}
	}
	r.tokenAccepted = r.tokenAccepted || !openPaths[path]
	if strings.Count(path, "/") == 1 {
		r.paths[path] = true
	}
}

func showsWorkingNode(err error) bool {
	return err == nil || Refused(err) && isOwnCode(Code(err)) && Code(err) != api.CodeUnauthorized && !lacksRequest(err)
}

// isOwnCode tells the codes of nodes from those of a gateway whose errors have the same shape.
func isOwnCode(code string) bool { return slices.Contains(api.Codes(), code) }

func (r *record) hasWorked() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return !r.firstAnswer.IsZero()
}

func (r *record) tokenHasWorked() bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.tokenAccepted || !r.firstAnswer.IsZero() && time.Since(r.firstAnswer) >= tokenTrial
}

func (r *record) hasServed(path string) bool {
	r.mu.Lock()
	defer r.mu.Unlock()
	return r.paths[path]
}

// outlasts reports whether the error of a request is temporary for this client, although it would end the call of a new
// one. It says nothing about whether a transaction was delivered.
func (c *Client) outlasts(path string, err error) bool {
	if err == nil || !c.record.hasWorked() {
		return false
	}
	if strange, ok := errors.AsType[*unexpectedResponse](err); ok {
		return !strange.ofNode && !strange.concernsRequest()
	}

	switch code := Code(err); code {
	case "":
		return connection.IsCertificateError(err)
	case api.CodeUnauthorized: // nodes and the file learn of a rotation at different times
		return c.tokenMayChange() && c.record.tokenHasWorked()
	case api.CodeNotFound: // an older node behind the same address
		return c.record.hasServed(path)
	default:
		isDescribed := c.visit != nil && c.visit.described
		return !isOwnCode(code) && !isDescribed
	}
}

// awaitsCertificate reports whether even a new client of several nodes retries after a certificate error. An ingress may
// serve a default certificate for a while. Only a connection directory says which authority to expect.
func (c *Client) awaitsCertificate(err error) bool {
	return !c.hasDirectory && connection.IsCertificateError(err)
}

// keepsWaiting reports whether a client that waits for a transaction asks again after an error.
func (c *Client) keepsWaiting(err error) bool {
	if err == nil || errors.Is(err, ErrCallTimeout) {
		return false
	}
	isFinal := Refused(err) || onlyThisNode(err) || sameEverywhere(err)
	return c.outlasts("", err) || !isFinal && c.record.hasWorked()
}
