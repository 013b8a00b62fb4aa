package web

import (
	"context"
	"encoding/base64"
	"net/http"
	"slices"
	"strings"

	"github.com/posnet/posnet/internal/desk"
	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/node/chain"
)

func (s *site) approve(w http.ResponseWriter, r *http.Request) error {
	id, err := idOf(r)
	if err != nil {
		return err
	}
	a, err := approvalOf(r)
	if err != nil {
		return err
	}

	// After a double click on the last approval, the request has ended. Its page shows whether it has this key's approval.
	_, added, err := s.desk.AddSignatures(r.Context(), id, a)
	if err != nil && !isTooLate(err) {
		return withAdvice(err)
	}
	path := deskapi.PagePath(id) + "?by=" + a.Key.String()
	if !added {
		path += "&again=approval"
	}
	redirect(w, r, path)
	return nil
}

// link leads to the page of a request.
type link struct {
	ID    chain.Hash
	Title string
}

// nextFor returns the oldest request that a key can approve, or nil. A page can do without it.
func (s *site) nextFor(ctx context.Context, key chain.Address) *link {
	list, err := s.desk.List(ctx, 0)
	if err != nil {
		return nil
	}
	for _, e := range list.Open {
		if slices.ContainsFunc(e.Missing, func(m chain.Missing) bool { return slices.Contains(m.Keys, key) }) {
			return &link{ID: e.ID, Title: titleOf(e.Item)}
		}
	}
	return nil
}

// withAdvice says what to do about a key that does not count.
func withAdvice(err error) error {
	refusal := desk.ErrorOf(err)
	if refusal.Code != desk.CodeNotAsked {
		return err
	}
	const advice = "this passkey or key file cannot approve here: choose another, or ask the person who manages the account's keys\n" +
		"if those have just changed, try again in a minute"
	return &deskapi.Error{Status: refusal.Status, Code: refusal.Code, Message: advice + "\n" + refusal.Message}
}

// approvalOf reads what assets/sign.js has submitted.
func approvalOf(r *http.Request) (a desk.Approval, err error) {
	if a.Key, err = keyOf(r); err != nil {
		return a, err
	}
	if a.Account, err = accountOf(r); err != nil {
		return a, err
	}
	a.AcceptsExpiry = r.Form.Has("accept")

	for encoded := range strings.FieldsSeq(r.Form.Get("signatures")) {
		signature, err := base64.StdEncoding.DecodeString(encoded)
		if err != nil || len(signature) != len(chain.Signature{}) {
			return a, errBadForm
		}
		a.Signatures = append(a.Signatures, signature)
	}
	return a, nil
}

func keyOf(r *http.Request) (chain.Address, error) {
	key, err := base64.RawURLEncoding.DecodeString(r.Form.Get("key"))
	if err != nil || len(key) != len(chain.Address{}) {
		return chain.Address{}, errBadForm
	}
	return chain.Address(key), nil
}

func accountOf(r *http.Request) (chain.Address, error) {
	account, err := chain.ParseAddress(r.Form.Get("account"))
	if err != nil {
		return account, errBadForm
	}
	return account, nil
}

// isTooLate reports whether an action was refused because its request has moved on, so that its page was stale.
func isTooLate(err error) bool {
	code := desk.ErrorOf(err).Code
	return code == desk.CodeEnded || code == desk.CodeApproved
}

// deciding returns the handler of a form without fields, which leads to the request that decide returns. The page is told
// if the action was made before, or comes too late.
func deciding(action string, decide func(context.Context, chain.Hash) (*desk.Entry, error)) handler {
	return func(w http.ResponseWriter, r *http.Request) error {
		id, err := idOf(r)
		if err != nil {
			return err
		}

		switch e, err := decide(r.Context(), id); {
		case err != nil && isTooLate(err):
			redirect(w, r, deskapi.PagePath(id)+"?late="+action)
		case err != nil:
			return err
		case e.Repeated:
			redirect(w, r, e.Link+"?again="+action)
		default:
			redirect(w, r, e.Link)
		}
		return nil
	}
}
