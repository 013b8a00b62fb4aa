//go:build unix

package ageing

import (
	"fmt"
	"os"
	"slices"
	"strings"

	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/ledger/reference"
)

// replaceKey gives an account a new key, and deletes the old one.
func (w *world) replaceKey(a *account) {
	old, next := *a, w.newAccount()
	a.key, a.keyFile = next.key, next.keyFile

	change := w.newPath("change")
	w.tx(append([]string{"keys", a.keyFile, "--out", change}, old.signs()...)...)
	w.send(a, "approve", change)
	if got := w.reference.Keys[a.address].Keys; !slices.Equal(got, []chain.Address{next.address}) {
		w.t.Fatalf("%s has the keys %v", a.address, got)
	}
	must(w.t, os.Remove(old.keyFile))
}

// replaceCustomer moves the customer's POS to a new account.
func (w *world) replaceCustomer() {
	old := w.customer
	w.customer = w.newAccount()
	w.send(old, "transfer", w.customer.address.String(), "all", "--asset", "POS")
	must(w.t, os.Remove(old.keyFile))
}

func (w *world) replaceBackupKey() {
	file := w.newPath("backup-key")
	recipient, err := w.run("archive", "keygen", "--out", file)
	must(w.t, err)
	w.backupKeys, w.recipient = append(w.backupKeys, file), strings.TrimSpace(recipient)
}

// replaceValidator starts a successor, for which a treasury stakes. The owner's present treasury takes its stake back.
func (w *world) replaceValidator(o *owner, treasury *account) {
	old := *o
	o.treasury, o.node = treasury, w.join()
	o.validator = w.validatorOf(o.node)

	w.send(treasury, "transfer", o.validator.String(), "0.1", "--asset", "POS")
	w.tx("register", "--data-dir", o.node.Dir, "--wait")
	w.send(treasury, "stake", o.validator.String(), "25")
	w.awaitSet(o.validator, true)
	w.awaitTip(o.node)

	w.send(old.treasury, "unstake", old.validator.String(), "all", "--force") // who counts as online is a matter of time
	w.awaitSet(old.validator, false)
	w.retire(old.node)
}

// join starts a node that joins by snapshot.
func (w *world) join() *process.Node {
	peers := slices.Clone(w.net.Nodes)
	for _, peer := range peers {
		w.awaitTip(peer)
	}

	trust := []string{"--trust-height", fmt.Sprint(w.reference.Height), "--trust-hash", w.tip.String()}
	n := w.net.Add(fmt.Sprint("joined-at-", w.reference.Height), slices.Concat(nodeFlags, trust)...)
	n.AddPeers(peers...)
	w.net.Start(n)
	w.awaitTip(n)
	return n
}

// awaitSet makes blocks until the acting set has a validator, or lacks it.
func (w *world) awaitSet(validator chain.Address, isMember bool) {
	w.payUntil(fmt.Sprintf("the membership of %s is %t", validator, isMember), func() bool {
		latest := w.reference.Sets[len(w.reference.Sets)-1]
		return w.reference.Members[validator] == isMember && latest.From <= w.reference.Height
	})
}

// retire ends a node, and deletes its volume.
func (w *world) retire(n *process.Node) {
	must(w.t, n.CheckIntegrity(w.t.Context()))
	n.Kill()
	n.Client.Close()
	must(w.t, os.RemoveAll(n.Dir))
	w.net.Nodes = slices.DeleteFunc(w.net.Nodes, func(other *process.Node) bool { return other == n })
}

// handover is from the treasury of an owner that has left to that of the newcomer.
type handover struct{ from, to *account }

// exchange replaces an owner by a newcomer, who gets its euros and half of its free POS.
func (w *world) exchange(o *owner) {
	h := &handover{from: o.treasury, to: w.newAccount()}
	heir := h.to.address.String()
	euros := w.reference.Holdings[reference.Holder{Account: h.from.address, Asset: w.euro.ID}].Amount.Uint64()
	w.send(h.from, "transfer", heir, chain.FormatAmount(euros, euroDecimals), "--asset", w.euro.String())
	w.send(h.from, "transfer", heir, formatPOS(w.posOf(h.from.address).balance/2), "--asset", "POS")

	w.replaceValidator(o, h.to)
	w.handover = h
}

// finishHandover passes on the remaining POS of an owner that has left, once its stake has returned.
func (w *world) finishHandover() {
	h := w.handover
	if h == nil {
		return
	}
	w.payUntil("the stake has returned", func() bool { return w.posOf(h.from.address).unbonding == 0 })
	w.send(h.from, "transfer", h.to.address.String(), "all", "--asset", "POS")
	must(w.t, os.Remove(h.from.keyFile))
	w.handover = nil
}
