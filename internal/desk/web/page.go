package web

import (
	"bytes"
	"cmp"
	"embed"
	"fmt"
	"html/template"
	"net/http"
	"net/url"
	"strings"
	"time"

	"github.com/posnet/posnet/internal/desk"
	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/internal/desk/refusals"
	"github.com/posnet/posnet/internal/pay/addressbook"
	"github.com/posnet/posnet/node/explorer"
)

//go:embed templates assets
var files embed.FS

// templates has each page with the layout.
var templates = parseTemplates("list", "history", "request", "pay", "upload", "columns", "statement", "passkey", "error")

func parseTemplates(names ...string) map[string]*template.Template {
	all := map[string]*template.Template{}
	for _, name := range names {
		page := template.New(name).Funcs(functions)
		all[name] = template.Must(page.ParseFS(files, "templates/layout.html", "templates/"+name+"*.html"))
	}
	return all
}

// page is what every template gets.
type page struct {
	Title    string
	Root     string // leads from the page to the desk's first one, and ends with a slash
	Path     string // of the page, after Root
	Visitor  string // the name of the token; may be empty
	ReadOnly bool
	Faults   desk.Faults
	Notices  []explorer.Notice
	Form     url.Values // as it was submitted
	Problems []string
	Link     string // after Root, of the request that a problem is about
	Body     any

	DemoKeyFile string // if set, approving with this file is offered before the passkey

	status int
}

func newPage(r *http.Request, title string, body any) *page {
	caller := desk.CallerOf(r.Context())
	return &page{
		Title: title, Root: rootOf(r), Path: strings.TrimPrefix(r.URL.Path, "/"),
		Visitor: caller.Name, ReadOnly: caller.ReadOnly, Form: r.Form, Body: body, status: http.StatusOK,
	}
}

// page is [newPage] with the state of the desk and of its node.
func (s *site) page(r *http.Request, title string, body any) *page {
	book, _ := bookOf(r.Context())
	return s.pageWith(r, s.notices(r.Context(), book), title, body)
}

// pageAfter is [site.page] after a failure, which may be nil. If no node has answered, the person does not wait again.
func (s *site) pageAfter(r *http.Request, failure error, title string, body any) *page {
	if failure != nil && desk.ErrorOf(failure).Code == desk.CodeUnavailable {
		return s.pageWith(r, noNode, title, body)
	}
	return s.page(r, title, body)
}

func (s *site) pageWith(r *http.Request, notices []explorer.Notice, title string, body any) *page {
	p := newPage(r, title, body)
	_, isBookStale := bookOf(r.Context())
	p.Faults, p.Notices, p.DemoKeyFile = s.desk.Faults(isBookStale), notices, s.desk.DemoKeyFile()
	return p
}

func rootOf(r *http.Request) string {
	depth := max(strings.Count(r.URL.EscapedPath(), "/")-1, 0)
	return cmp.Or(strings.Repeat("../", depth), "./")
}

// explain makes the page the answer to a refusal, and logs that.
func (p *page) explain(r *http.Request, refusal *deskapi.Error, book *addressbook.Book) {
	refusals.Note(r, refusal)
	p.status = refusal.Status
	for line := range strings.SplitSeq(cmp.Or(refusal.InForm, refusal.Message), "\n") {
		p.Problems = append(p.Problems, desk.ForPage(book, line))
	}
	p.Link = strings.TrimPrefix(refusal.Link, "/")
}

// menuItem is a link in the header.
type menuItem struct{ Path, Label string }

// Menu lists the pages that the visitor can use.
func (p *page) Menu() []menuItem {
	if p.ReadOnly {
		return []menuItem{{"", "Requests"}, {"history", "History"}, {"statement", "Statement"}}
	}
	return []menuItem{
		{"", "Requests"}, {"pay", "Pay"}, {"upload", "Upload"}, {"history", "History"}, {"statement", "Statement"}, {"passkey", "Passkey"},
	}
}

func (p *page) write(w http.ResponseWriter, name string) error { return p.writePart(w, name, "layout") }

// writePart sends one template of a page, and nothing if that fails.
func (p *page) writePart(w http.ResponseWriter, name, part string) error {
	var html bytes.Buffer
	if err := templates[name].ExecuteTemplate(&html, part, p); err != nil {
		return fmt.Errorf("render the page %s: %w", name, err)
	}

	w.Header().Set("Content-Type", "text/html; charset=utf-8")
	w.WriteHeader(p.status)
	_, _ = html.WriteTo(w) // it fails only if the browser has gone
	return nil
}

// ownAssets has the media type of each file in the directory assets. The other files are the explorer's.
var ownAssets = map[string]string{"desk.css": "text/css; charset=utf-8", "sign.js": "text/javascript; charset=utf-8"}

func serveAsset(w http.ResponseWriter, r *http.Request) error {
	name := r.PathValue("name")
	data, mediaType := explorer.Asset(name)
	if own, isOwn := ownAssets[name]; isOwn {
		data, _ = files.ReadFile("assets/" + name) // it is embedded
		mediaType = own
	}
	if mediaType == "" {
		return errNoPage
	}

	w.Header().Set("Content-Type", mediaType)
	http.ServeContent(w, r, name, time.Time{}, bytes.NewReader(data))
	return nil
}
