package web

import (
	"net/http"
	"slices"
)

// passkeyPage is a key that the visitor's browser has derived.
type passkeyPage struct {
	party
	Approves []party // the desk's accounts that list it
}

func (s *site) offerPasskey(w http.ResponseWriter, r *http.Request) error {
	return s.page(r, "Passkey", nil).write(w, "passkey")
}

// showPasskey answers a form and no link, which anyone could send with the key of their choice. It stores nothing.
func (s *site) showPasskey(w http.ResponseWriter, r *http.Request) error {
	key, err := keyOf(r)
	if err != nil {
		return err
	}

	book, _ := bookOf(r.Context())
	body := &passkeyPage{party: partyOf(book, key)}
	for _, address := range s.desk.Accounts() {
		account, err := s.desk.Nodes().Account(r.Context(), address, false)
		if err != nil {
			return s.desk.Explain(r.Context(), err)
		}
		if slices.Contains(account.CurrentKeys().Keys, key) {
			body.Approves = append(body.Approves, partyOf(book, address))
		}
	}
	return s.page(r, "Your passkey", body).write(w, "passkey")
}
