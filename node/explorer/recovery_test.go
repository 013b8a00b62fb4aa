package explorer_test

import (
	"net/http"
	"strings"
	"testing"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/explorer"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
)

// recovered is a world whose node has adopted a recovery. Its record carries block 3, and is in block 4.
type recovered struct {
	*world
	adopted api.RecoveryStatus
}

func newRecovered(t *testing.T, change func(*chain.Recovery)) (*recovered, http.Handler) {
	t.Helper()
	w := &recovered{world: newWorld(t, 25, 25)}
	w.away = nil
	w.ForgeMany(2)
	record := w.Record()
	w.ForgeMany(3)

	carried := *w.blocks[2].Certificate
	record.Carried, record.EmptyUntil = &carried, 4
	change(&record)
	w.blocks[3].Block.Evidence = [][]byte{chain.Encode(&record)}
	w.adopted = api.RecoveryStatus{Fingerprint: record.Fingerprint(), BlockHeight: 4}

	server, err := httpapi.New(w, httpapi.Options{Site: explorer.New(w, explorer.Options{})})
	if err != nil {
		t.Fatal(err)
	}
	return w, server.Handler()
}

func (w *recovered) Chain() httpapi.Chain { return w }

func (w *recovered) Node() api.Node {
	n := w.world.Node()
	n.Recovery = &w.adopted
	return n
}

func (w *recovered) Status() api.Status {
	s := w.world.Status()
	s.Recovery = &w.adopted
	return s
}

func acceptLoss(r *chain.Recovery) { r.AcceptLoss, r.EmptyUntil = true, 10_004 }

func TestARecoveryIsShownWithItsBlockAndTheCarriedOne(t *testing.T) {
	t.Parallel()
	w, h := newRecovered(t, func(r *chain.Recovery) { r.Reason = "<b>fire</b>" })
	shows(t, h, "/blocks/4", 200, w.adopted.Fingerprint.String(), "&lt;b&gt;fire", w.Spare.String(), "with 20 POS",
		">Block 3</a>, which may have been final", "everything that was final is in the chain")
	shows(t, h, "/blocks/3", 200, "recovery in the next block")
	shows(t, h, "/blocks", 200, `>4</a> <strong class="note">recovery`)
	shows(t, h, "/", 200, `was recovered in <a href="./blocks/4">`)
	if page := view(h, "/blocks/5").Body.String(); strings.Contains(page, "recover") {
		t.Errorf("an ordinary block mentions the recovery:\n%s", page)
	}

	w.Forge()
	w.Prune(5)
	shows(t, h, "/", 200, "block 4, which this node does not have")
}

func TestAnAcceptedLossIsShown(t *testing.T) {
	t.Parallel()
	_, h := newRecovered(t, acceptLoss)
	shows(t, h, "/blocks/4", 200, "from 3 on may have been final, and are lost", "004 have no transactions")
}

func TestTheFirstPageFollowsAPendingRecovery(t *testing.T) {
	t.Parallel()
	w, h := newRecovered(t, acceptLoss)
	w.adopted.Pending = true
	shows(t, h, "/", 200, "being recovered", w.adopted.Fingerprint.String())
	w.Warnings = []api.Warning{{Reason: api.ReasonRecovering, Message: "it waits for Acme"}}
	shows(t, h, "/", 200, "being recovered", "it waits for Acme")
}

func TestScreenshotsOfARecovery(t *testing.T) {
	if *screenshots == "" {
		t.Skip("no -screenshots DIRECTORY")
	}
	w, h := newRecovered(t, acceptLoss)
	s := openHandler(t, h)
	s.pictures(t, "recovered", map[string]string{"home": "/", "blocks": "/blocks", "block": "/blocks/4", "carried": "/blocks/3"})

	w.adopted.Pending = true
	s.pictures(t, "recovering", map[string]string{"home": "/"})
}
