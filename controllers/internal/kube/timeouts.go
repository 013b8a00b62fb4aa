package kube

import (
	"context"
	"fmt"
	"maps"
	"time"

	"k8s.io/apimachinery/pkg/runtime"
	"sigs.k8s.io/controller-runtime/pkg/client"
)

// A webhook that does not answer holds each write for up to 30 s, and with it a worker that other networks need. So a
// reconcile waits for one such write, and makes no further one. The next reconcile leaves out the writes that have timed
// out, so that all others get their turn. After a reconcile without a timeout, the one that has waited longest is tried again.

// shortestTimeout is the least that a webhook can have. A write that fails after so long counts as timed out, whatever its
// error says. For a slow write that succeeds, see slow_writes.go.
const shortestTimeout = time.Second

// timeouts decides which writes of a network are made. A write is named by its verb, kind and object.
type timeouts struct {
	known   map[string]*timeout // the writes whose last attempt has timed out
	retry   string              // the one of them that this reconcile may try; empty: none
	current error               // of the write that has timed out in this reconcile; nil: none has
}

// timeout is the last attempt of a write.
type timeout struct {
	err      error
	at       time.Time
	isWanted bool // this reconcile has come to that write
}

// BeginReconcile must be called before the first write of each reconcile.
func (m *Memory) BeginReconcile() {
	m.turns.beginReconcile()

	t := &m.timeouts
	t.retry = ""
	if t.current == nil { // so the last reconcile has tried all other writes
		maps.DeleteFunc(t.known, func(_ string, last *timeout) bool { return !last.isWanted })
		for write, last := range t.known {
			if t.retry == "" || last.at.Before(t.known[t.retry].at) {
				t.retry = write
			}
		}
	}

	t.current = nil
	for _, last := range t.known {
		last.isWanted = false
	}
}

// try makes a write, or returns why it has to wait. An urgent one is also made after another has timed out.
func (t *timeouts) try(write string, isUrgent bool, now func() time.Time, do func() error) error {
	last, isKnown := t.known[write]
	if isKnown {
		last.isWanted = true
	}
	switch {
	case isKnown && (write != t.retry || t.current != nil):
		return last.err // the same text, since a change of the status would start another reconcile at once
	case t.current != nil && !isUrgent:
		// Not wrapped: the caller must not take it for the answer to its own request.
		return fmt.Errorf("not tried yet, because another write has timed out: %s", t.current.Error())
	}

	began := now()
	err := do()
	switch {
	case Classify(err) == ClassPostponed:
	case Classify(err) == ClassFailed && now().Sub(began) >= shortestTimeout:
		if t.known == nil {
			t.known = map[string]*timeout{}
		}
		t.current, t.known[write] = err, &timeout{err: err, at: now()}
	case isKnown:
		clear(t.known) // the webhook is probably back for the others too
	}
	return err
}

// gatedClient passes each write of the operator through a function, which may leave it out.
type gatedClient struct {
	client.Client
	gate func(write func() error) error
}

func (c gatedClient) Create(ctx context.Context, o client.Object, options ...client.CreateOption) error {
	return c.gate(func() error { return c.Client.Create(ctx, o, options...) })
}

func (c gatedClient) Apply(ctx context.Context, o runtime.ApplyConfiguration, options ...client.ApplyOption) error {
	return c.gate(func() error { return c.Client.Apply(ctx, o, options...) })
}

func (c gatedClient) Patch(ctx context.Context, o client.Object, patch client.Patch, options ...client.PatchOption) error {
	return c.gate(func() error { return c.Client.Patch(ctx, o, patch, options...) })
}

func (c gatedClient) Delete(ctx context.Context, o client.Object, options ...client.DeleteOption) error {
	return c.gate(func() error { return c.Client.Delete(ctx, o, options...) })
}

func (c gatedClient) Status() client.SubResourceWriter { return c.SubResource("status") }

func (c gatedClient) SubResource(name string) client.SubResourceClient {
	return gatedSubResource{c.Client.SubResource(name), c.gate}
}

// gatedSubResource is [gatedClient] for the status and for evictions.
type gatedSubResource struct {
	client.SubResourceClient
	gate func(write func() error) error
}

func (c gatedSubResource) Create(ctx context.Context, o, body client.Object, options ...client.SubResourceCreateOption) error {
	return c.gate(func() error { return c.SubResourceClient.Create(ctx, o, body, options...) })
}

func (c gatedSubResource) Patch(
	ctx context.Context, o client.Object, patch client.Patch, options ...client.SubResourcePatchOption,
) error {
	return c.gate(func() error { return c.SubResourceClient.Patch(ctx, o, patch, options...) })
}
