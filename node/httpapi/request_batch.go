package httpapi

import (
	"bytes"
	"encoding/hex"

	"github.com/posnet/posnet/node/httpapi/api"
)

// maxPutBatch is the most transactions of one PUT /transactions. It is part of the specification.
const maxPutBatch = 1000

// splitPutBatch reads an [api.PutBatchRequest]. An item that is not hexadecimal is nil.
func splitPutBatch(body []byte) ([][]byte, error) {
	if bytes.Count(body, []byte(",")) >= maxPutBatch { // before the items take memory
		return nil, tooMany(maxPutBatch)
	}
	if raws, ok := cutPutBatch(body); ok {
		return raws, nil
	}
	return decodePutBatch(body)
}

// decodePutBatch reads any form of the body, or explains what is wrong with it.
func decodePutBatch(body []byte) ([][]byte, error) {
	var req api.PutBatchRequest
	if err := decodeJSON(body, &req); err != nil {
		return nil, err
	}

	raws := make([][]byte, len(req.Transactions))
	for i, digits := range req.Transactions {
		if raw, err := hex.DecodeString(digits); err == nil {
			raws[i] = raw
		}
	}
	return raws, nil
}

// cutPutBatch reads the form that clients send, and reports whether the body has it. It is written by hand because
// encoding/json passes over each digit several times, and digits are nearly all of the body.
func cutPutBatch(body []byte) (raws [][]byte, ok bool) {
	rest, ok := cutTokens(body, `{`, `"transactions"`, `:`, `[`, `"`)
	if !ok {
		return nil, false
	}

	decoded := make([]byte, 0, len(body)/2)
	for more := true; more; rest, more = cutTokens(rest, `,`, `"`) {
		digits, after, closed := bytes.Cut(rest, []byte(`"`))
		begin := len(decoded)
		var err error
		decoded, err = hex.AppendDecode(decoded, digits)
		if err != nil || !closed {
			return nil, false
		}
		raws = append(raws, decoded[begin:len(decoded):len(decoded)])
		rest = after
	}

	rest, ok = cutTokens(rest, `]`, `}`)
	return raws, ok && len(trimJSONSpace(rest)) == 0
}

// cutTokens takes tokens off b, each after optional white space. If one is missing, it returns b.
func cutTokens(b []byte, tokens ...string) (rest []byte, ok bool) {
	rest = b
	for _, token := range tokens {
		rest, ok = bytes.CutPrefix(trimJSONSpace(rest), []byte(token))
		if !ok {
			return b, false
		}
	}
	return rest, true
}

func trimJSONSpace(b []byte) []byte { return bytes.TrimLeft(b, " \t\r\n") }
