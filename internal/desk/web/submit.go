package web

import (
	"io"
	"net/http"
	"strings"

	"github.com/posnet/posnet/internal/desk"
	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/pay/request"
)

func (s *site) pay(w http.ResponseWriter, r *http.Request) error {
	account, err := accountOf(r)
	if err != nil {
		return err
	}
	e, err := s.desk.ProposePayment(r.Context(), desk.Payment{
		From: account, Name: r.Form.Get("name"), To: r.Form.Get("to"), Amount: r.Form.Get("amount"), Asset: r.Form.Get("asset"),
		Memo: r.Form.Get("memo"), Again: r.Form.Get("pay-again") != "",
	})
	if err != nil {
		return err
	}
	showEntered(w, r, e)
	return nil
}

func (s *site) importFile(w http.ResponseWriter, r *http.Request) error {
	text, err := fileOf(r)
	if err != nil {
		return err
	}
	e, err := s.desk.Submit(r.Context(), text)
	if err != nil {
		return err
	}
	showEntered(w, r, e)
	return nil
}

// showEntered leads to a request. The page says if that was there before, or if its name was paid. It also
// names the void approvals of an uploaded file, which the desk does not store.
func showEntered(w http.ResponseWriter, r *http.Request, e *desk.Entry) {
	var query []string
	if e.Repeated || e.Status == request.Final {
		query = append(query, "again=entry")
	}
	for _, a := range e.Opened.Approvals {
		if a.Void {
			query = append(query, "void="+a.Key.String())
		}
	}

	path := e.Link
	if len(query) > 0 {
		path += "?" + strings.Join(query, "&")
	}
	redirect(w, r, path)
}

func fileOf(r *http.Request) ([]byte, error) {
	file, _, err := r.FormFile("file")
	if err != nil {
		return nil, &deskapi.Error{Status: http.StatusBadRequest, Message: "the file is missing: choose one"}
	}
	defer file.Close()
	return io.ReadAll(file)
}
