package main

import (
	"context"
	"errors"
	"fmt"
	"os"
	"regexp"
	"slices"
	"strings"
	"time"

	"golang.org/x/sync/errgroup"

	"github.com/posnet/posnet/client"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/keys"
)

const (
	refundPrefix  = "refund-"
	refundTimeout = 30 * time.Second // for one attempt
	refundsAtOnce = 32
)

// orderNumber matches the memo of an order. Strangers choose memos, so the shop never stores or prints any other.
var orderNumber = regexp.MustCompile(`^order-[0-9]+$`)

type shop struct {
	net   *client.Network
	key   keys.PrivateKey
	asset string // the ID
	price uint64 // in base units
	book  *book
}

// serve follows the shop's entries of its asset. They include what deals pay, and no other asset, however similar its name.
func (s *shop) serve(ctx context.Context) error {
	account := chain.Address(s.key.Public())
	query := api.EntryQuery{
		Accounts:  []chain.Address{account},
		Assets:    []string{s.asset},
		Cursor:    s.book.Cursor, // empty in a new book, which begins now
		BlockHash: s.book.BlockHash,
	}

	for page, err := range s.net.FollowEntries(ctx, query) {
		if err != nil {
			return err
		}

		isNew := s.book.Cursor == ""
		if err := s.record(page); err != nil {
			return err
		}
		if isNew {
			fmt.Printf("open: pay %s to %s\n", s.asset, account)
		}

		// A page also comes when nothing happens, so a refund that has failed is tried again.
		if err := s.payRefunds(ctx); err != nil {
			return err
		}
	}
	return nil
}

// record saves a page's orders and refunds together with the cursor, so that a crash loses all of them or none.
func (s *shop) record(page *api.EntryPage) error {
	if page.Next == s.book.Cursor {
		return nil
	}

	var report strings.Builder
	for _, entry := range page.Entries {
		isRefund := strings.HasPrefix(entry.Memo, refundPrefix) // two shops would send it back and forth
		if entry.Kind != api.EntryReceived || isRefund {
			continue
		}

		problem := s.problemWith(entry)
		if problem == "" {
			s.book.Orders[entry.Memo] = entry.ID
			fmt.Fprintf(&report, "%s is paid by %s\n", entry.Memo, entry.Counterparty)
			continue
		}

		due := refund{Name: refundPrefix + entry.ID, To: *entry.Counterparty, Asset: entry.Asset, Amount: uint64(entry.Amount)}
		s.book.Refunds = append(s.book.Refunds, due)
		fmt.Fprintf(&report, "%s is due: %s\n", due.Name, problem)
	}

	s.book.Cursor = page.Next
	s.book.BlockHash = page.BlockHash
	if err := s.book.save(); err != nil {
		return err
	}
	fmt.Print(report.String())
	return nil
}

// problemWith says why a payment does not pay an order, or returns "" if it does.
func (s *shop) problemWith(payment api.Entry) string {
	switch {
	case !orderNumber.MatchString(payment.Memo):
		return "the memo is not an order number"
	case uint64(payment.Amount) != s.price:
		return "the amount is not the price"
	case s.book.Orders[payment.Memo] != "":
		return "the order is already paid"
	}
	return ""
}

// payRefunds tries each refund that is due, and removes the finished ones from the book.
func (s *shop) payRefunds(ctx context.Context) error {
	if len(s.book.Refunds) == 0 {
		return nil
	}

	var attempts errgroup.Group
	attempts.SetLimit(refundsAtOnce)
	for i := range s.book.Refunds {
		r := &s.book.Refunds[i]
		attempts.Go(func() error {
			r.finished = s.pay(ctx, *r)
			return ctx.Err()
		})
	}
	if err := attempts.Wait(); err != nil {
		return err
	}

	s.book.Refunds = slices.DeleteFunc(s.book.Refunds, func(r refund) bool { return r.finished })
	return s.book.save()
}

// pay reports whether a refund is finished. Repeating it is safe, because the chain accepts the ticket of its name once.
// Only a payment or a cancellation finishes it: after a refusal, the request of an earlier attempt may still arrive.
func (s *shop) pay(ctx context.Context, r refund) bool {
	ctx, cancel := context.WithTimeout(ctx, refundTimeout)
	defer cancel()

	payment := client.Payment{To: r.To, Asset: r.Asset, Amount: r.Amount, Memo: r.Name}
	_, err := s.net.Pay(ctx, s.key, r.Name, payment, nil)
	switch {
	case err == nil:
		fmt.Printf("%s is paid to %s\n", r.Name, r.To)
	case errors.Is(err, client.ErrCancelled):
		fmt.Printf("%s is cancelled\n", r.Name)
	default:
		fmt.Fprintf(os.Stderr, "%s is still due: %v\n", r.Name, err)
		return false
	}
	return true
}
