//go:build unix

package endurance

import (
	"cmp"
	"context"
	"errors"
	"fmt"
	"net/http"
	"slices"
	"time"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	nodeclient "github.com/posnet/posnet/node/httpapi/client"
	"github.com/posnet/posnet/node/settlement"
)

// Fees for each unit of weight.
const (
	lowFee    = 1000 // the minimum of the genesis
	raisedFee = 2000 // the highest minimum
	usualFee  = 3000
	urgentFee = 9000 // comes first in a block
)

// order is a signed transaction. Its memo is its name in the journal.
type order struct {
	chain.Tx
	sender account
	raw    []byte
}

func (o *order) name() string { return string(o.Memo) }

// sign names a transaction and signs it with the approvers' keys, or else with the sender's. By default it gets a new
// ticket, the usual fee, and an expiry that no wait of the test reaches.
func sign(a *actor, sender account, tx chain.Tx, approvers ...account) *order {
	genesis := a.client.Genesis()
	name := a.newName()
	ticket, err := chain.TicketFor(genesis, name)
	a.must(err)

	tx.From = sender.address
	tx.Memo = []byte(name)
	tx.Nonce = cmp.Or(tx.Nonce, ticket)
	tx.Fee = cmp.Or(tx.Fee, usualFee*tx.Weight(len(approvers)))
	tx.ValidUntil = cmp.Or(tx.ValidUntil, uint64(time.Now().Add(time.Hour).UnixMilli()))

	signed := &chain.SignedTx{Tx: tx}
	if len(approvers) == 0 {
		signed.Signature = sender.Sign(chain.TxMessage(genesis, &tx))
	}
	for _, key := range approvers {
		signer := chain.Signer{Account: sender.address, Key: key.address}
		a.must(signed.AddApproval(chain.Approve(genesis, tx.ID(), signer, key.Sign)))
	}
	return &order{Tx: tx, sender: sender, raw: chain.Encode(signed)}
}

// send makes a transaction final through any one node.
func send(a *actor, sender account, tx chain.Tx, approvers ...account) {
	sign(a, sender, tx, approvers...).settle(a, anyNode(a))
}

func anyNode(a *actor) *node { return pick(a, a.connected()...) }

// put sends the order once. An error is a refusal, or a reason to send it again.
func (o *order) put(ctx context.Context, a *actor, n *node, wait time.Duration) (*api.Outcome, error) {
	answer, err := n.Client.Put(ctx, o.raw, wait)
	if failure, ok := errors.AsType[*nodeclient.Error](err); ok && failure.Status == http.StatusInternalServerError {
		a.fatalf("%s at %s: %v", o.name(), n.Name, err)
	}
	return answer, err
}

// submit returns when a node has accepted the order.
func (o *order) submit(a *actor, n *node) {
	n.reach(a, a.height)
	a.until(n.Name+" accepts "+o.name(), func(ctx context.Context) error {
		_, err := o.put(ctx, a, n, 0)
		if nodeclient.Refused(err) {
			a.fatalf("%s refuses %s: %v", n.Name, o.name(), err)
		}
		return err
	})
}

// settle waits and resends at one node until that tells the outcome, which must be final or one of the reasons.
func (o *order) settle(a *actor, n *node, reasons ...string) (told outcome) {
	n.reach(a, a.height)
	var refusal error
	a.until("the outcome of "+o.name()+" is known", func(ctx context.Context) error {
		answer, err := o.put(ctx, a, n, 2*time.Second)
		switch {
		case nodeclient.Refused(err):
			refusal = err
			told.reason = nodeclient.Code(err)
		case err != nil:
			return err
		case answer.Status == api.OutcomePending:
			return fmt.Errorf("it is pending at %s, at height %d", n.Name, answer.Height)
		case answer.Status == api.OutcomeFinal:
			told.ID, told.Height = paidBy(answer)
		default:
			told.reason = answer.Status
		}
		return nil
	})

	if told.reason != "" && !slices.Contains(reasons, told.reason) {
		a.fatalf("%s answers %s to the %s %s (%v)", n.Name, told.reason, o.Kind, o.name(), refusal)
	}
	mayStillHappen := refusal != nil && !slices.Contains(oldKeys, told.reason) // old keys never return
	if mayStillHappen && chain.IsTicket(o.Nonce) {
		told = o.cancel(a, told)
	}
	a.learn(o.name(), told)
	return told
}

// cancel makes a refusal permanent, unless another node's copy of the order becomes final first.
func (o *order) cancel(a *actor, refused outcome) outcome {
	told := refused
	a.until(o.name()+" is cancelled", func(ctx context.Context) error {
		err := a.client.Cancel(ctx, client.KeySigner(o.sender.PrivateKey), o.name(), o.From, nil)
		if used, ok := errors.AsType[*client.TicketUsedError](err); ok {
			told = outcome{ID: used.ID, Height: used.Height}
			a.journal.count("refused, and final before its cancellation")
			return nil
		}
		return err
	})
	return told
}

// learn records an outcome.
func (a *actor) learn(name string, told outcome) {
	a.journal.record(name, told)
	a.height = max(a.height, told.Height)
}

func transfer(to account, amount uint64) chain.Tx {
	return chain.Tx{Kind: chain.TxTransfer, To: to.address, Amount: amount}
}

func deal(parts ...chain.Part) chain.Tx {
	return chain.Tx{Kind: chain.TxDeal, Payload: chain.DealPayload(parts)}
}

func part(from, to account, asset chain.AssetID, amount uint64) chain.Part {
	return chain.Part{From: from.address, To: to.address, Asset: asset, Amount: amount}
}

// paidBy returns the ID and the height of the transaction of a final outcome, also if its block is pruned.
func paidBy(o *api.Outcome) (id chain.Hash, height uint64) {
	if paid := settlement.Paid(o); paid != nil {
		return paid.Id, paid.Height
	}
	return o.UsedBy.Id, o.UsedBy.Height
}
