package httpapi

import (
	"bytes"
	"encoding/json/jsontext"
	"fmt"
	"net/http"
	"strings"

	"github.com/posnet/posnet/node/httpapi/api"
)

// A few bytes of a list become a large structure in memory, and a decoder repeats a name or a number in its error. So
// the shape of a request is checked before anything is decoded. No valid request comes near these limits.
const (
	maxParameters = 100 // of a query
	maxHeaders    = 128
	maxJSONLevels = 8
	maxJSONFields = 64  // of an object
	maxJSONWord   = 256 // bytes of a field's name or of a number
)

// checkQuery refuses a query with too many parameters, and removes it, so that nothing parses it later.
func checkQuery(r *http.Request) error {
	if strings.Count(r.URL.RawQuery, "&") < maxParameters {
		return nil
	}
	r.URL.RawQuery = ""
	return fail(api.CodeBadParameter, fmt.Sprintf("a request has at most %d parameters", maxParameters))
}

// listLimit is how many items the lists of a body may have, and the error for more.
type listLimit struct {
	most    int
	refusal func() error
}

// checkShape refuses JSON that exceeds a limit above, or has too long a list. It leaves wrong syntax to the decoder,
// which stops at the same place.
func checkShape(body []byte, lists listLimit) error {
	d := jsontext.NewDecoder(bytes.NewBuffer(body), jsontext.AllowDuplicateNames(true), jsontext.AllowInvalidUTF8(true))
	for {
		within, count := d.StackIndex(d.StackDepth()) // an object counts its names and its values
		next := d.PeekKind()
		isName := within == '{' && count%2 == 0

		var word jsontext.Value
		var err error
		switch next {
		case '{', '}', '[', ']':
			_, err = d.ReadToken()
		default:
			word, err = d.ReadValue() // a part of body
		}
		if err != nil {
			return nil //nolint:nilerr // the end of the body, or wrong syntax
		}

		problem := ""
		switch {
		case next == '}' || next == ']':
			if d.StackDepth() == 0 {
				return nil // the decoder reads nothing behind the first value
			}
		case within == '[' && count >= int64(lists.most):
			return lists.refusal()
		case d.StackDepth() > maxJSONLevels:
			problem = fmt.Sprintf("more than %d levels", maxJSONLevels)
		case isName && count >= 2*maxJSONFields:
			problem = fmt.Sprintf("an object with more than %d fields", maxJSONFields)
		case isName && len(word) > maxJSONWord:
			problem = fmt.Sprintf("an unknown field whose name has %d bytes", len(word)-len(`""`))
		case next == '0' && len(word) > maxJSONWord:
			problem = fmt.Sprintf("a number of %d digits", len(word))
		}
		if problem != "" {
			at := position(body, d.InputOffset()-int64(max(len(word), 1))+1)
			return fail(api.CodeBadRequest, "the body has "+problem+" at "+at)
		}
	}
}

// noLists is the limit of a body that has no list.
var noLists = listLimit{refusal: func() error { return fail(api.CodeBadRequest, "the body has a list, where none belongs") }}
