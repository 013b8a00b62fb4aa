package replica

import (
	"fmt"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/consensus"
	"github.com/posnet/posnet/node/wal"
)

// loggedHeight is what the consensus log has of the open height, under whichever rules it was written. Nothing in it is
// verified, and a vote may never have been signed.
type loggedHeight struct {
	votes []chain.Vote
	lock  *consensus.LockRecord // the highest; nil: none
}

func (r *Replica) readLogged() (*loggedHeight, error) {
	records, err := r.wal.Records()
	if err != nil {
		return nil, fmt.Errorf("read the consensus log: %w", err)
	}

	logged := &loggedHeight{}
	for _, raw := range records {
		var c consensus.Record
		if err := chain.Decode(raw.Data, &c, wal.MaxRecord); err != nil {
			return nil, fmt.Errorf("read the consensus log: %w", err)
		}
		switch {
		case c.Height != r.tip.height+1:
		case c.Vote != nil:
			logged.votes = append(logged.votes, *c.Vote)
		case c.Lock != nil && len(c.Lock.Prevotes) > 0 && (logged.lock == nil || c.Lock.Round >= logged.lock.Round):
			logged.lock = c.Lock
		}
	}
	return logged, nil
}
