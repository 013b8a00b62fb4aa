// Package advice tells a user what to do when a request to a node fails. The commands and their engines share it.
package advice

import (
	"errors"
	"fmt"
	"syscall"

	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/pkg/program/termination"
)

// AskForOldBlocks is the advice for a reader of blocks that its nodes have pruned.
const AskForOldBlocks = "ask another with --node: an archive pod (Service NAME-archive), " +
	"or a node that 'posnet archive restore' has filled from the backup"

// ForOldBlocks is the error that ends a reader of blocks that its nodes have pruned. otherwise follows [AskForOldBlocks].
func ForOldBlocks(cause error, otherwise string) error {
	err := fmt.Errorf("%w; %s%s", cause, AskForOldBlocks, otherwise)
	return termination.With(err, termination.Reason{Code: termination.BlocksPruned, Cause: cause.Error()})
}

// AddTo adds to an error how to fix it, if nothing accepts a connection or the node does not know the request.
func AddTo(err error) error {
	switch {
	case errors.Is(err, syscall.ECONNREFUSED):
		return fmt.Errorf("%w; does a node run there? --node URL or POSNET_NODE names another", err)
	case errors.Is(err, client.ErrCallTimeout):
		return fmt.Errorf("%w; --timeout sets the limit of each request", err)
	case client.Code(err) == api.CodeNotFound:
		return fmt.Errorf("%w; the node is too old for this command: update it, or ask another with --node", err)
	}
	return err
}
