package withnode_test

import (
	"context"
	"crypto"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
	"testing"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
)

// stuckSigner calls wait in place of signing.
type stuckSigner struct {
	crypto.Signer
	wait func()
}

func (s stuckSigner) Sign(io.Reader, []byte, crypto.SignerOpts) ([]byte, error) {
	s.wait()
	return nil, errors.New("too late")
}

func TestTheErrorOfAnotherCallIsNotTheResultOfACallThatWaits(t *testing.T) {
	t.Parallel()
	inAsset := client.Payment{To: wage.To, Amount: 1, Asset: "EURB.1.0"}
	calls := map[string]func(context.Context, *office, crypto.Signer) error{
		"a payment waits for its signer": func(ctx context.Context, o *office, signer crypto.Signer) error {
			_, err := o.net.PayWith(ctx, signer, "wage", wage, nil)
			return err
		},
		"a cancellation waits for its signer": func(ctx context.Context, o *office, signer crypto.Signer) error {
			return o.net.Cancel(ctx, signer, "wage", chain.Address{}, nil)
		},
		"an approval waits for its signer": func(ctx context.Context, o *office, signer crypto.Signer) error {
			_, err := o.net.Approve(ctx, signer, must(o.net.Propose(ctx, "wage", o.deal(), 0)), client.ApproveOptions{})
			return err
		},
		"a payment waits for its asset": func(ctx context.Context, o *office, signer crypto.Signer) error {
			_, err := o.net.PayWith(ctx, signer, "wage", inAsset, nil)
			return err
		},
		"a proposal waits for its asset": func(ctx context.Context, o *office, _ crypto.Signer) error {
			deal := o.deal()
			deal.Parts[0].Asset = inAsset.Asset
			_, err := o.net.Propose(ctx, "wage", deal, 0)
			return err
		},
	}

	for name, call := range calls {
		for _, result := range []error{client.ErrCancelled, client.ErrOtherPayment} {
			o := newOffice(t)
			ctx, cancel := context.WithCancelCause(t.Context())
			returned := make(chan struct{})
			wait := func() {
				cancel(fmt.Errorf("payment other: %w", result))
				<-returned
			}
			node := must(httpapi.New(eager{o.solo}, httpapi.Options{})).Handler()
			o.net = connectTo(t, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
				if strings.Contains(r.URL.Path, "/assets/") {
					wait()
				}
				node.ServeHTTP(w, r)
			}))

			err := call(ctx, o, stuckSigner{client.KeySigner(o.solo.Faucet), wait})
			close(returned)
			cancel(nil)
			if !errors.Is(err, context.Canceled) || errors.Is(err, result) {
				t.Errorf("%s: got %v, want an interruption that is not %q", name, err, result)
			}
		}
	}
}
