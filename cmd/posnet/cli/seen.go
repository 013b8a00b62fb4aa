package cli

import (
	"context"
	"crypto/rand"
	"encoding/json"
	"errors"
	"fmt"
	"os"
	"path/filepath"
	"strings"
	"time"

	"github.com/spf13/cobra"

	"github.com/posnet/posnet/internal/pay/statedir"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/pkg/files/textfile"
)

// Seen is what commands that pay have learned about the nodes of one value of --node. It is a cache: every error in
// reading or writing it is ignored.
type Seen struct {
	Genesis chain.Hash `json:"genesisHash"`
	Height  uint64     `json:"height,omitempty"` // of the last final payment
	At      time.Time  `json:"at,omitzero"`      // when that became known
	// Losses is how many losses the chain had then. After another one, Height may be that of a lost block.
	Losses int `json:"losses,omitempty"`
}

const (
	// ownWritesFor is for how long after a payment commands wait for its block.
	ownWritesFor = 10 * time.Minute
	// ownWritesWait limits that wait, since the chain may have been restored from an older copy.
	ownWritesWait = 5 * time.Second
)

// maxSeenBytes is the size limit of a file with a [Seen].
const maxSeenBytes = 4 << 10

func (r *Remote) seenFile() (string, error) {
	dir, err := statedir.Path()
	name := chain.Sum([]byte(strings.Join(r.Nodes, ","))).String()[:32]
	return filepath.Join(dir, "nodes", name+".json"), err
}

// Recall returns what [Remote.Remember] has stored, or the zero value.
func (r *Remote) Recall() Seen {
	var seen Seen
	path, err := r.seenFile()
	if err != nil {
		return seen
	}
	text, err := textfile.ReadBytes(path, maxSeenBytes)
	if err != nil || json.Unmarshal(text, &seen) != nil {
		return Seen{}
	}
	return seen
}

// Remember stores the chain of the nodes, and the height of a final payment; 0 is none.
func (r *Remote) Remember(genesis chain.Hash, height uint64) {
	before := r.Recall()
	losses := r.countLosses()
	stillNewer := before.Height > height && time.Since(before.At) < ownWritesFor && before.Losses >= losses
	if before.Genesis == genesis && (height == 0 || stillNewer) {
		return
	}
	_ = r.writeSeen(Seen{Genesis: genesis, Height: height, At: time.Now(), Losses: losses})
}

// countLosses returns how many losses the nodes have shown so far.
func (r *Remote) countLosses() int {
	if r.client == nil {
		return 0
	}
	mark, _ := r.client.LossMark()
	return mark.Count
}

func (r *Remote) writeSeen(seen Seen) error {
	path, err := r.seenFile()
	if err != nil {
		return err
	}
	text, err := json.Marshal(seen)
	if err != nil {
		return err
	}
	if err := os.MkdirAll(filepath.Dir(path), 0o700); err != nil {
		return err
	}

	temporary := path + "." + rand.Text()
	defer func() { _ = os.Remove(temporary) }()
	if err := os.WriteFile(temporary, text, 0o600); err != nil {
		return err
	}
	return os.Rename(temporary, path)
}

// AwaitOwnWrites waits until a node has the block of this user's last payment through the same --node. The client then
// accepts no older answer. If no node reaches the block in time, it warns.
func (r *Remote) AwaitOwnWrites(ctx context.Context, cmd *cobra.Command) {
	seen := r.Recall()
	if r.awaited || seen.Height <= r.minHeight || time.Since(seen.At) > ownWritesFor {
		return
	}
	r.awaited = true

	answering := r.genesis
	if answering.IsZero() {
		node, err := r.client.Node(ctx)
		if err != nil {
			return // the command reports the error itself
		}
		_ = answering.UnmarshalText([]byte(node.GenesisHash)) // it stays zero for a node without a genesis
	}

	ctx, cancel := context.WithTimeout(ctx, min(ownWritesWait, r.Timeout/3))
	defer cancel()
	switch {
	case answering.IsZero() || answering == seen.Genesis:
	case !r.genesis.IsZero():
		return
	case !r.returnTo(ctx, seen.Genesis, answering):
		Warn(cmd, fmt.Sprintf("the node belongs to another chain than your last payment, which was on chain %s", seen.Genesis.Short()))
		return
	}

	if err := r.awaitBlock(ctx, seen); err != nil {
		Warn(cmd, fmt.Sprintf("no node has reported block %d, which has your last payment: answers may not include it", seen.Height))
	}
}

// returnTo makes the client use the chain of the last payment instead of the answering one, if any node belongs to it.
// None does after a network was reset.
func (r *Remote) returnTo(ctx context.Context, paidOn, answering chain.Hash) bool {
	r.client.Expect(paidOn)
	_, err := TryingOnce(r.client).Node(ctx)
	if err != nil {
		r.client.Expect(answering)
	}
	r.client.AtLeast(r.minHeight)
	return err == nil
}

func (r *Remote) awaitBlock(ctx context.Context, seen Seen) error {
	once := TryingOnce(r.client)
	return WaitFor(ctx, func() error {
		status, err := once.Status(ctx)
		if err != nil || len(status.Losses) > seen.Losses { // the block may be lost, and never come
			return err
		}
		if status.Height < seen.Height || len(status.Losses) < seen.Losses {
			once.FindNewest(ctx)
			return errBehindPayment
		}
		return nil
	})
}

// TryingOnce is a client for requests that a command can do without: it asks each node once, and reports nothing.
func TryingOnce(c *client.Client) *client.Client {
	once := c.TryingOnce()
	once.Retrying = nil
	return once
}

var errBehindPayment = errors.New("the node lacks the block of the last payment")
