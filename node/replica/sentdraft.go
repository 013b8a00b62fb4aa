package replica

import (
	"errors"

	"github.com/posnet/posnet/node/chain"
)

// Bounds of the answers about one draft. An honest peer asks for what it lacks, and at worst once more for all.
const (
	maxAnswersToOne  = 2
	maxAnsweredPeers = 256
)

// sentDraft is the transactions of a draft of this node, for the peers that lack some.
type sentDraft struct {
	txRoot  chain.Hash
	txs     [][]byte
	answers map[string]int // by peer
}

// shorten encodes the short draft of a block. ids are those of its transactions.
func shorten(b *chain.Block, ids []chain.Hash) []byte {
	joined := make([]byte, 0, len(ids)*len(chain.Hash{}))
	for i := range ids {
		joined = append(joined, ids[i][:]...)
	}

	empty := *b
	empty.Txs = nil
	empty.Header.TxRoot = chain.MerkleRoot(nil)
	return chain.Encode(&chain.ShortDraft{
		Height: b.Header.Height, Block: chain.Encode(&empty), TxRoot: b.Header.TxRoot, IDs: joined,
	})
}

// peerTxRequest sends a peer transactions of a draft. That of the previous height counts too: a quorum may have decided
// it without the peer.
func (r *Replica) peerTxRequest(peer string, payload []byte) error {
	var request chain.TxRequest
	if err := chain.Decode(payload, &request, chain.MaxTxRequestBytes); err != nil {
		return errors.Join(ErrHostile, err)
	}
	for _, d := range []*sentDraft{r.draft.sent, r.previousDraft} {
		if d != nil && d.txRoot == request.TxRoot {
			r.answerTxRequest(peer, &request, d)
			break
		}
	}
	return nil
}

func (r *Replica) answerTxRequest(peer string, request *chain.TxRequest, d *sentDraft) {
	answers, known := d.answers[peer]
	if answers >= maxAnswersToOne || !known && len(d.answers) >= maxAnsweredPeers {
		return
	}
	d.answers[peer]++

	answer := chain.TxAnswer{Request: *request}
	for _, at := range wantedOf(request, len(d.txs)) {
		answer.Txs = append(answer.Txs, d.txs[at])
	}
	r.cfg.Ports.Send(peer, FrameTxAnswer, chain.Encode(&answer))
}
