// Package peerkey chooses the key with which a node connects to its peers: its own, or a temporary one.
//
// Peers keep the connection of only one process for each node key, so a copy of a validator and its original take each
// other's connections. A node that has stopped for DoubleIdentity therefore follows the chain with a temporary key.
//
// There may be no other process, as after the restore of an old backup. Peers that can only dial this node by its peer
// ID would then lose it. So a node that is cut off returns to its own key, until the other process signs again.
//
// On a private chain a temporary key is a stranger's, so the node is always cut off with it. Once it has seen the other
// process sign, it waits much longer before it takes that process's connections again.
package peerkey

import (
	"errors"
	"fmt"
	"time"

	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/signer"
)

// These errors end a run, and tell the next one which key to use. All of them match ErrChange.
var (
	ErrChange     = errors.New("the node changes its peer ID")
	ErrYield      = fmt.Errorf("%w to a temporary one, because another process has used its keys", ErrChange)
	errYieldAgain = fmt.Errorf("%w and still signs", ErrYield)
	ErrRegain     = fmt.Errorf("%w back to its own, because it is cut off from the chain", ErrChange)
)

const (
	checkInterval      = 100 * time.Millisecond
	cutOffAfter        = 20 * time.Second // without a block, a quorum or a connection to the other process
	privateCutOffAfter = 10 * time.Minute // the same on a private chain, after errYieldAgain
)

// Mode is which node key a run connects with, and why.
type Mode int

// The modes of a run.
const (
	Own       Mode = iota // the validator has not stopped
	Temporary             // it has stopped
	Regained              // it has stopped, and was cut off with a temporary key
)

// Choose returns the node key for a run. lastErr is the error that ended the previous run, or nil.
func Choose(own keys.PrivateKey, validator *signer.Signer, lastErr error) (keys.PrivateKey, Mode) {
	_, stopped := validator.Stopped()
	switch {
	case !stopped:
		return own, Own
	case errors.Is(lastErr, ErrRegain):
		return own, Regained
	}

	temporary, _ := keys.Generate(nil) // crypto/rand never fails
	return temporary, Temporary
}

// Timeout returns how long a run stays cut off with a temporary key. lastErr has ended the previous run.
func Timeout(private bool, lastErr error) time.Duration {
	if private && errors.Is(lastErr, errYieldAgain) {
		return privateCutOffAfter
	}
	return cutOffAfter
}
