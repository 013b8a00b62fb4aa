package main

import (
	"context"
	"fmt"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/chain"
	apiclient "github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/keys"
)

// signer signs the transactions of a job.
type signer struct {
	job     *job
	key     keys.PrivateKey
	genesis chain.Hash
	asset   chain.AssetID

	firstNonce, minFee, validUntil uint64
}

func newSigner(ctx context.Context, net *client.Network, j *job) (*signer, error) {
	key, _, err := keys.LoadPrivateFile(j.Key)
	if err != nil {
		return nil, err
	}
	asset, err := chain.ParseAssetName(j.Asset)
	if err != nil {
		return nil, err
	}
	account, err := net.RetryingNode().Account(ctx, key.Public(), false)
	if err != nil {
		return nil, err
	}

	return &signer{
		job: j, key: key, genesis: net.Genesis(), asset: asset.ID,
		firstNonce: account.NextNonce, minFee: uint64(*account.MinFee), validUntil: apiclient.Expiry(account),
	}, nil
}

// sign returns a transaction of the job. A deal has a name, a memo of its own and an approval, like those of the clients.
func (s *signer) sign(i int) ([]byte, error) {
	j, from := s.job, chain.Address(s.key.Public())
	tx := chain.Tx{From: from, ValidUntil: s.validUntil}
	if j.Parts == 0 {
		tx.Kind, tx.Nonce, tx.Fee = chain.TxTransfer, s.firstNonce+uint64(i), s.minFee
		tx.To, tx.Amount = j.payee(i), j.Amount
		return chain.SignTx(s.genesis, &tx, s.key.Sign), nil
	}

	parts := make([]chain.Part, j.Parts)
	for part := range parts {
		parts[part] = chain.Part{From: from, To: j.payee(i*j.Parts + part), Asset: s.asset, Amount: j.Amount}
	}
	tx.Kind, tx.Memo, tx.Payload = chain.TxDeal, []byte(j.name(i)), chain.DealPayload(parts)
	if err := setName(&tx, s.genesis, j.name(i)); err != nil {
		return nil, err
	}

	tx.Fee = s.minFee * tx.Weight(1)
	signature := s.key.Sign(chain.ApprovalMessage(s.genesis, from, tx.ID()))
	approval := chain.Approval{Account: from, Key: from, Signature: signature}
	return chain.Encode(&chain.SignedTx{Tx: tx, Approvals: []chain.Approval{approval}}), nil
}

// sendBatches sends one batch after the other, until the count or the time is reached.
func (p *payer) sendBatches(ctx context.Context) (r result, err error) {
	for sent := 0; p.needsMore(sent); {
		size := p.Batch
		if p.Count > 0 {
			size = min(size, p.Count-sent)
		}
		batch := make([][]byte, size)
		for i := range batch {
			if batch[i], err = p.signer.sign(sent + i); err != nil {
				return r, err
			}
		}

		began := time.Now()
		if err := p.send(ctx, batch); err != nil {
			return r, err
		}
		sent += size
		r.Paid = sent * max(p.Parts, 1)
		r.Millis = append(r.Millis, millisSince(began))
	}
	return r, nil
}

func (p *payer) needsMore(sent int) bool {
	if p.Count > 0 {
		return sent < p.Count
	}
	return sent == 0 || p.hasTime()
}

// send returns when all transactions of a batch are final. No other program may be paying at its node.
func (p *payer) send(ctx context.Context, batch [][]byte) error {
	node := p.net.RetryingNode()
	answer, err := node.SubmitBatch(ctx, batch)
	if err != nil {
		return err
	}
	for _, refused := range answer.Refused {
		code := chain.RefusalCode(refused.Code)
		sentTwice := code == chain.RefusedDuplicate || code == chain.RefusedNonceUsed // the request was retried
		if !sentTwice {
			return fmt.Errorf("transaction %d of a batch is refused: %s", refused.Index, refused.Message)
		}
	}

	// Transactions with tickets have no order, and a distant forger may get the end of a batch first. So after the last
	// one, wait for any that the pool still has.
	for id := chain.Sum(chain.BodyOf(batch[len(batch)-1])); ; {
		if _, err := node.WaitFinal(ctx, id); err != nil {
			return err
		}
		waiting, err := node.Pool(ctx, "", 1)
		if err != nil || len(waiting.Transactions) == 0 {
			return err
		}
		id = waiting.Transactions[0].Id
	}
}
