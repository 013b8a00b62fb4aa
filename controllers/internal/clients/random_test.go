package clients

import (
	"maps"
	"slices"
	"strconv"
	"testing"
	"time"

	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"pgregory.net/rapid"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/pkg/files/tokenfile"
)

var someClients = []string{"shop", "till"}

// history checks the promises of the package after every write of the operator, and every step of others.
type history struct {
	*world
	changes int
	damaged bool                        // an object was deleted, and the operator has not repaired that yet
	listed  map[tokenfile.Digest]bool   // whether each digest that was ever published still is
	lastHad map[string]map[string]lapse // by client and token
}

// lapse is when a Secret last had a token, and the shortest overlap since.
type lapse struct {
	at      time.Time
	overlap time.Duration
}

func (h *history) declared(name string) int {
	return slices.IndexFunc(h.network.Spec.API.Clients, func(c v1alpha1.ClientSpec) bool { return c.Name == name })
}

func (h *history) check() {
	published := h.published()
	if h.damaged && len(published) == 0 {
		return // the setting was deleted
	}

	for _, c := range published {
		if stillListed, known := h.listed[c.Digest]; known && !stillListed {
			h.t.Fatalf("a revoked token of %s is published again", c.Name)
		}
		h.listed[c.Digest] = true
	}
	for digest := range h.listed {
		h.listed[digest] = slices.ContainsFunc(published, func(c tokenfile.Client) bool { return c.Digest == digest })
	}

	for _, name := range someClients {
		h.checkClient(name, published)
	}
}

func (h *history) checkClient(name string, published []tokenfile.Client) {
	i, current := h.declared(name), h.token(name)
	if i < 0 || h.lastHad[name] == nil {
		return // it is removed, or has been since the operator last finished
	}
	spec := h.network.Spec.API.Clients[i]

	if current != "" {
		h.wantAccepted(current, true)
		h.lastHad[name][current] = lapse{at: h.in.Now, overlap: overlap(spec)}
	}
	for token, last := range h.lastHad[name] {
		last.overlap = min(last.overlap, overlap(spec))
		h.lastHad[name][token] = last
		withinOverlap := h.in.Now.Before(last.at.Add(last.overlap)) && len(h.lastHad[name]) <= maxReplaced
		if (token == current || withinOverlap) && !has(published, token) {
			h.t.Fatalf("a token of %s is revoked too early", name)
		}
	}
}

// finish lets the operator complete its work, and checks that it is as declared.
func (h *history) finish() {
	h.network.Spec.Paused = false
	h.settle()
	h.damaged = false

	for _, name := range someClients {
		i := h.declared(name)
		if i < 0 {
			listed := slices.ContainsFunc(h.published(), func(c tokenfile.Client) bool { return c.Name == name })
			if listed || h.token(name) != "" {
				h.t.Fatalf("the removed client %s has a token", name)
			}
			continue
		}
		if h.lastHad[name] == nil {
			h.lastHad[name] = map[string]lapse{}
		}
		secret := h.secret(SecretName("web", name))
		if secret == nil || tokenIn(secret).Rotation != h.network.Spec.API.Clients[i].Rotation {
			h.t.Fatalf("the Secret of %s is not as declared: %+v", name, h.last.Condition)
		}
	}
}

func (h *history) editSpec(t *rapid.T) {
	name, api := rapid.SampledFrom(someClients).Draw(t, "client"), &h.network.Spec.API
	i := h.declared(name)
	if i < 0 {
		api.Clients = append(api.Clients, v1alpha1.ClientSpec{Name: name})
		return
	}

	switch rapid.SampledFrom([]string{"rotate", "rotate", "rotate", "overlap", "readOnly", "remove"}).Draw(t, "edit") {
	case "rotate":
		h.changes++
		api.Clients[i].Rotation = strconv.Itoa(h.changes)
	case "overlap":
		api.Clients[i].OverlapSeconds = new(rapid.SampledFrom([]int32{0, 60, 600}).Draw(t, "seconds"))
	case "readOnly":
		api.Clients[i].ReadOnly = !api.Clients[i].ReadOnly
	case "remove":
		api.Clients = slices.Delete(api.Clients, i, i+1)
		delete(h.lastHad, name)
	}
}

// changePod keeps the first pod up, and starts none while the setting is deleted.
func (h *history) changePod(t *rapid.T) {
	if h.damaged {
		return
	}
	if h.in.Stopped {
		h.start()
		return
	}

	i := rapid.IntRange(0, len(h.nodes)-1).Draw(t, "pod")
	switch rapid.SampledFrom([]string{"refresh", "refresh", "refresh", "replace", "down", "stop"}).Draw(t, "event") {
	case "refresh":
		h.refresh(h.nodes[i])
	case "replace":
		h.replacePod(i)
	case "down":
		h.nodes[i].down = i > 0
	case "stop":
		h.stop()
	}
}

// deleteObject deletes one object at a time.
func (h *history) deleteObject(t *rapid.T) {
	names := slices.Sorted(maps.Keys(h.objects))
	if h.damaged || len(names) == 0 {
		return
	}
	name := rapid.SampledFrom(names).Draw(t, "object")
	delete(h.objects, name)
	h.damaged = true
	for _, client := range someClients {
		if name == SecretName("web", client) && h.lastHad[client] != nil {
			clear(h.lastHad[client]) // with it goes the only record of a token that it got just before a crash
		}
	}
}

func TestNoSecretHasARefusedTokenAndNoRevokedTokenReturns(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		h := &history{
			world:   newWorld(t, v1alpha1.ClientSpec{Name: "shop"}),
			listed:  map[tokenfile.Digest]bool{},
			lastHad: map[string]map[string]lapse{"shop": {}, "till": {}},
		}
		h.afterWrite = h.check
		t.Repeat(map[string]func(*rapid.T){
			"":       func(*rapid.T) { h.check() },
			"edit":   h.editSpec,
			"pod":    h.changePod,
			"delete": h.deleteObject,
			"sync":   func(*rapid.T) { h.sync() },
			"finish": func(*rapid.T) { h.finish() },
			"pause":  func(*rapid.T) { h.network.Spec.Paused = !h.network.Spec.Paused },
			"wait":   func(t *rapid.T) { h.wait(time.Duration(rapid.IntRange(1, 400).Draw(t, "seconds")) * time.Second) },
			"crash": func(t *rapid.T) {
				h.crashAfter = h.writes + rapid.IntRange(0, 6).Draw(t, "writes")
				h.sync()
				h.crashAfter = 0
			},
		})

		h.finish()
		h.wait(time.Hour)
		h.finish()
		if got, want := len(h.published()), len(h.network.Spec.API.Clients); got != want {
			t.Fatalf("%d tokens are valid after all overlaps, want %d", got, want)
		}
	})
}

func TestARotationSurvivesACrashAfterEachWrite(t *testing.T) {
	t.Parallel()
	for writes := range 6 {
		w, shop, first := withShop(t)
		w.afterWrite = func() { w.wantAccepted(w.token("shop"), true) }
		shop.Rotation, shop.OverlapSeconds = "leaked", new(int32(0))
		for range 3 {
			w.crashAfter = w.writes + writes
			w.sync()
			for _, n := range w.nodes {
				w.refresh(n)
			}
		}

		w.settle()
		w.wantAccepted(first, false)
		w.wantCondition(metav1.ConditionTrue, v1alpha1.ReasonReady, "")
	}
}
