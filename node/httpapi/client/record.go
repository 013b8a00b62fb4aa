package client

import (
	"errors"
	"slices"
	"strings"
	"sync"
	"time"

	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/connection"
)

// tokenTrial is how long after its first answer a client treats a refused token as a wrong setting, which ends the call.
// After that time, or once a node has accepted a token, the refusal may be due to a rotation, and the client retries if
// the token can change. The first answer alone proves nothing, because most clients begin with a request that needs no
// token. Without the trial, a command with a wrong token would retry until its timeout.
const tokenTrial = 10 * time.Second

// openPaths are those that a node may answer without looking at the token.
var openPaths = map[string]bool{
	"/ping/": true, "/node": true, "/node/attest": true,
	"/status": true, "/validators": true, "/genesis": true, "/params": true, "/blockchain/": true,
}

// record remembers what has worked for a client and its copies, to decide which errors to retry. For a new client, an
// error such as a bad certificate or a proxy's error page suggests a wrong setting. Once the same settings have worked,
// the same error suggests an outage, and is temporary.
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
	return err == nil || Refused(err) && isOwnCode(Code(err)) && Code(err) != api.CodeUnauthorized && !lacksRoute(err)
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

// outlasts reports whether the client should retry after an error that would end the call of a new client, because its
// settings have worked before: see [record]. It says nothing about whether a transaction was delivered.
func (c *Client) outlasts(path string, err error) bool {
	if err == nil || !c.record.hasWorked() {
		return false
	}
	if errors.Is(err, ErrTooOld) { // the genesis needs no headers, so only a mark shows that the settings have worked
		return c.visit != nil && c.visit.failover.lossMark.Load() != nil
	}
	if strange, ok := errors.AsType[*unexpectedResponse](err); ok {
		return !strange.ofNode && !strange.concernsRequest()
	}

	switch code := Code(err); code {
	case "":
		return connection.IsCertificateError(err)
	case api.CodeUnauthorized: // when a token is rotated, the nodes and the client's token file change at different times
		return c.tokenMayChange() && c.record.tokenHasWorked()
	case api.CodeNotFound: // the path has worked before, so the address may lead to several releases during an upgrade
		return c.record.hasServed(path)
	default:
		isDescribed := c.visit != nil && c.visit.described
		return !isOwnCode(code) && !isDescribed
	}
}

// awaitsCertificate reports whether a client of several nodes retries after a TLS certificate error even if no node has
// answered yet. It normally does, because an ingress may serve a default certificate for a while. It does not if its
// settings come from a connection directory (see [Options]), which says which certificate authority to expect.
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
