package explorer

import (
	"errors"
	"io"
	"net/http"
	"strings"
	"time"

	"github.com/labstack/echo/v4"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/notary"
	"github.com/posnet/posnet/node/recovery"
)

// maxProof is the largest proof that the page checks, in bytes; 'posnet verify' takes any.
const maxProof = 2 << 20

// proofForm is the page on which visitors check that a file existed. The file stays with them: their browser sends its hash.
type proofForm struct {
	Genesis string // of the chain that the proof is of
	Foreign bool   // that is not the chain of this node
	Refused string // why the proof is not valid
	Fact    *notary.Fact
	File    string

	Problem string // what is wrong with a field. Genesis and Typed are then as they were typed
	Typed   string // the hash of the file
}

// Existed writes the time of the fact as the other pages do.
func (f proofForm) Existed() (string, error) {
	at, err := time.Parse(time.RFC3339, f.Fact.Time)
	return clock(at), err
}

func (e *Explorer) askForProof(c echo.Context) error {
	return e.show(c, http.StatusOK, "proofs.html", page{Title: "Did a file exist?", Body: proofForm{Genesis: e.backend.Node().GenesisHash}})
}

func (e *Explorer) checkProof(c echo.Context) error {
	if err := httpapi.LimitBody(c, maxProof+4<<10); err != nil {
		return proofTooLarge()
	}

	client := clientOf(c)
	if !e.proofs.TryAcquire(client) { // before the body takes memory
		return httpapi.Fail(api.CodeUnavailable, "the node is checking proofs of other visitors: try again in a moment")
	}
	defer e.proofs.Release(client)
	text, err := formFile(c, "proof")
	if err != nil {
		return err
	}
	var genesis, file chain.Hash
	for _, f := range []struct {
		name, meaning string
		into          *chain.Hash
	}{{"genesis", "the genesis hash", &genesis}, {"hash", "the SHA-256 of the file", &file}} {
		value, _, _ := strings.Cut(strings.TrimSpace(c.FormValue(f.name)), " ") // sha256sum writes the file's name behind it
		if f.into.UnmarshalText([]byte(strings.ToLower(strings.TrimPrefix(value, "sha256:")))) != nil {
			return e.show(c, http.StatusBadRequest, "proofs.html", page{Title: "Did a file exist?", Body: proofForm{
				Problem: f.meaning + " has 64 hexadecimal digits: copy it again, and choose the proof once more",
				Genesis: httpapi.ShortenTyped(c.FormValue("genesis")), Typed: httpapi.ShortenTyped(c.FormValue("hash")),
			}})
		}
	}
	out := proofForm{Genesis: genesis.String(), Foreign: genesis.String() != e.backend.Node().GenesisHash, File: file.String()}
	var trusted *recovery.List
	if e.adopted != nil && !out.Foreign {
		trusted = e.adopted()
	}

	p, err := notary.Parse(text)
	if err == nil {
		out.Fact, err = p.CheckWith(genesis, trusted, file)
	}
	if err != nil {
		out.Refused = httpapi.ShortenMessage(err.Error())
		return e.show(c, http.StatusBadRequest, "proofs.html", page{Title: "Not proven", Body: out})
	}
	return e.show(c, http.StatusOK, "proofs.html", page{Title: "The file existed", Body: out})
}

func proofTooLarge() error {
	return httpapi.Fail(api.CodeBodyTooLarge, "the proof is too large for this page: check it with 'posnet verify'")
}

// formFile reads a file that came with a form.
func formFile(c echo.Context, name string) ([]byte, error) {
	f, _, err := c.Request().FormFile(name)
	if _, tooLarge := errors.AsType[*http.MaxBytesError](err); tooLarge {
		return nil, proofTooLarge()
	}
	if err != nil {
		return nil, httpapi.Fail(api.CodeBadParameter, "choose the proof that 'posnet notarise' wrote, FILE.proof.json")
	}
	defer f.Close()
	return io.ReadAll(f)
}
