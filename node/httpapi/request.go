package httpapi

import (
	"bytes"
	"cmp"
	"encoding/hex"
	"encoding/json"
	"encoding/json/jsontext"
	jsonv2 "encoding/json/v2"
	"errors"
	"fmt"
	"io"
	"net/http"
	"os"
	"strconv"
	"time"

	"github.com/labstack/echo/v4"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/httpapi/api"
)

// LimitBody makes reading a request's body fail after so many bytes. If the request declares more, it returns the
// refusal instead: on a slow link, reading up to the limit would end in a timeout, which asks the client to retry.
func LimitBody(c echo.Context, most int64) error {
	r := c.Request()
	if r.ContentLength > most {
		// Otherwise net/http reads up to 256 KiB of the body before it answers, to keep the connection.
		c.Response().Header().Set(echo.HeaderConnection, "close")
		return bodyTooLarge(most)
	}
	r.Body = http.MaxBytesReader(nil, r.Body, most)
	return nil
}

// refuseBody answers 413 at once, and then discards a part of the body. Many clients read the answer only after they have sent
// everything. If the connection closed before, they would see a network error, and try again.
func refuseBody(c echo.Context, answer api.Error) error {
	const discardedBytes, discardTime = 16 << 20, 10 * time.Second

	raw, err := json.Marshal(answer)
	if err != nil {
		return err
	}
	control := http.NewResponseController(c.Response())
	canDiscard := control.EnableFullDuplex() == nil && control.SetReadDeadline(time.Now().Add(discardTime)) == nil

	// With its length, the answer is complete before the handler returns.
	c.Response().Header().Set(echo.HeaderContentLength, strconv.Itoa(len(raw)))
	c.Response().Header().Set(echo.HeaderConnection, "close")
	if err := c.JSONBlob(http.StatusRequestEntityTooLarge, raw); err != nil || !canDiscard {
		return err
	}
	if err := control.Flush(); err != nil {
		return err
	}
	_, _ = io.CopyN(io.Discard, c.Request().Body, discardedBytes) // however that ends, the connection is closed
	return nil
}

func bodyTooLarge(most int64) error {
	return fail(api.CodeBodyTooLarge, fmt.Sprintf("the request body is larger than %d bytes", most))
}

// readSingleBody reads a body that is not a batch. Whatever exceeds smallBytes is read in a turn, because the client
// decides how long a part of a body stays in memory. So such bodies never keep a transfer waiting.
func (s *Server) readSingleBody(c echo.Context) ([]byte, error) {
	if err := LimitBody(c, s.opts.Limits.Body); err != nil {
		return nil, err
	}
	start, err := readBody(c, io.LimitReader(c.Request().Body, smallBytes))
	if err != nil || len(start) < smallBytes {
		return start, err
	}

	client := clientOf(c)
	if err := s.longBodies.Begin(c.Request().Context(), client); err != nil {
		return nil, err
	}
	defer s.longBodies.End(client, 0)
	return readBody(c, io.MultiReader(bytes.NewReader(start), c.Request().Body))
}

// readBody reads from a body after [LimitBody]. Any content type is read as JSON, so that a plain `curl -d` works;
// there are no cookies that could be abused.
func readBody(c echo.Context, from io.Reader) ([]byte, error) {
	body, err := io.ReadAll(from)
	if limit, tooLarge := errors.AsType[*http.MaxBytesError](err); tooLarge {
		return nil, bodyTooLarge(limit.Limit)
	}
	if errors.Is(err, os.ErrDeadlineExceeded) {
		return nil, fail(api.CodeTimeout, "the request body did not arrive in time: send it again, or less at once")
	}
	if err != nil {
		return nil, errors.Join(fail(api.CodeBadRequest, "the request body could not be read to its end"), c.Request().Context().Err())
	}
	return body, nil
}

// jsonRules are those of encoding/json, but refuse what it would drop: an unknown field, or the first of a repeated one.
var jsonRules = jsonv2.JoinOptions(json.DefaultOptionsV1(), jsonv2.RejectUnknownMembers(true), jsontext.AllowDuplicateNames(false))

// decodeJSON reads exactly one JSON value; its errors name the position or the field.
func decodeJSON(body []byte, v any, lists listLimit) error {
	if err := checkShape(body, lists); err != nil {
		return err
	}
	err := jsonv2.Unmarshal(body, v, jsonRules)
	if err == nil {
		return nil
	}

	if len(bytes.TrimSpace(body)) == 0 {
		return fail(api.CodeBadRequest, "the request body is empty; send JSON")
	}
	if problem := explainField(body, v); problem != "" {
		return fail(api.CodeBadRequest, problem)
	}
	if syntax, ok := errors.AsType[*json.SyntaxError](err); ok {
		return fail(api.CodeBadRequest, fmt.Sprintf("the body is not JSON: %v at %s", err, position(body, syntax.Offset)))
	}
	if kind, ok := errors.AsType[*json.UnmarshalTypeError](err); ok {
		field, at := cmp.Or(kind.Field, "the body"), position(body, kind.Offset)
		return fail(api.CodeBadRequest, fmt.Sprintf("%s: a JSON %s does not fit here, at %s", field, kind.Value, at))
	}
	return fail(api.CodeBadRequest, "the body does not fit: "+err.Error()) // a value that explains itself
}

// explainField names a repeated or unknown field of a refused body, with its position. The errors of encoding/json lack them.
func explainField(body []byte, v any) string {
	err := jsonv2.Unmarshal(body, v, jsonRules, json.ReportErrorsWithLegacySemantics(false))
	if e, ok := errors.AsType[*jsontext.SyntacticError](err); ok && errors.Is(e, jsontext.ErrDuplicateName) {
		return fmt.Sprintf("the body repeats the field %q at %s", e.JSONPointer.LastToken(), position(body, e.ByteOffset+1))
	}
	if e, ok := errors.AsType[*jsonv2.SemanticError](err); ok && errors.Is(e, jsonv2.ErrUnknownName) {
		return fmt.Sprintf("the body has the unknown field %q at %s", e.JSONPointer.LastToken(), position(body, e.ByteOffset+1))
	}
	return ""
}

// position converts an offset to line and column.
func position(b []byte, offset int64) string {
	before := b[:max(0, min(offset, int64(len(b))))]
	line := 1 + bytes.Count(before, []byte("\n"))
	column := len(before) - bytes.LastIndexByte(before, '\n') - 1
	return fmt.Sprintf("line %d, column %d", line, max(1, column))
}

// rawTx is api.TxFields before its values are read, so that each error can name
// its field.
type rawTx struct {
	Kind, From, Nonce, To, Amount, Fee, ValidUntil, Memo, MemoHex, Payload, Name json.RawMessage
}

// readTransaction reads either form of a transaction into its encoding. It does
// not validate the transaction; submitting does.
func (s *Server) readTransaction(c echo.Context) ([]byte, error) {
	body, err := s.readSingleBody(c)
	if err != nil {
		return nil, err
	}
	raw, err := decodeTransaction(body)
	return raw, s.refuseEarly(err)
}

func decodeTransaction(body []byte) ([]byte, error) {
	var req struct {
		Transaction *string
		Tx          *rawTx
		Signature   json.RawMessage
		Approvals   []rawApproval
	}
	if err := decodeJSON(body, &req, approvalLimit); err != nil {
		return nil, err
	}
	switch {
	case (req.Transaction == nil) == (req.Tx == nil):
		return nil, malformed("send either `transaction`, the hexadecimal encoding, or `tx` and `signature` or `approvals`")
	case req.Tx != nil:
		return req.Tx.encode(req.Signature, req.Approvals)
	case req.Signature != nil:
		return nil, malformed("`transaction` is signed already: leave `signature` out")
	case req.Approvals != nil:
		return nil, malformed("`transaction` has its approvals already: leave `approvals` out")
	}
	raw, err := hex.DecodeString(*req.Transaction)
	if err != nil {
		return nil, malformed("transaction: not hexadecimal: %v", err)
	}
	return raw, nil
}

func (r *rawTx) encode(signature json.RawMessage, approvals []rawApproval) ([]byte, error) {
	var (
		t           chain.SignedTx
		amount, fee api.Units
		memo        string
		memoHex     api.Bytes
		payload     api.Bytes
		name        api.Bytes
	)
	for _, f := range []struct {
		name     string
		raw      json.RawMessage
		into     any
		required bool
	}{
		{"tx.kind", r.Kind, &t.Tx.Kind, true},
		{"tx.from", r.From, &t.Tx.From, true},
		{"tx.nonce", r.Nonce, &t.Tx.Nonce, true},
		{"tx.to", r.To, &t.Tx.To, true},
		{"tx.amount", r.Amount, &amount, true},
		{"tx.fee", r.Fee, &fee, true},
		{"tx.validUntil", r.ValidUntil, &t.Tx.ValidUntil, false},
		{"tx.memo", r.Memo, &memo, false},
		{"tx.memoHex", r.MemoHex, &memoHex, false},
		{"tx.payload", r.Payload, &payload, false},
		{"tx.name", r.Name, &name, false},
		{"signature", signature, &t.Signature, len(approvals) == 0},
	} {
		if f.raw == nil {
			if f.required {
				return nil, malformed("%s is missing", f.name)
			}
			continue
		}
		if err := readField(f.name, f.raw, f.into); err != nil {
			return nil, err
		}
	}
	if memo != "" && memoHex != nil {
		return nil, malformed("send `memo` or `memoHex`, not both")
	}
	t.Tx.Memo = append([]byte(memo), memoHex...)
	t.Tx.Amount, t.Tx.Fee, t.Tx.Payload, t.Tx.Name = uint64(amount), uint64(fee), payload, name

	var err error
	t.Approvals, err = readApprovals(approvals)
	if err != nil {
		return nil, err
	}
	return chain.Encode(&t), nil
}

func readField(name string, raw json.RawMessage, into any) error {
	if string(raw) == "null" {
		return malformed("%s is null", name)
	}
	if n, number := into.(*uint64); number && name == "tx.validUntil" && len(raw) > 2 && raw[0] == '"' { // for languages whose numbers end at 2^53
		v, err := strconv.ParseUint(string(raw[1:len(raw)-1]), 10, 64)
		if err != nil {
			return malformed("%s: %s is not a whole number from 0", name, raw)
		}
		*n = v
		return nil
	}
	err := json.Unmarshal(raw, into)
	var kind *json.UnmarshalTypeError
	switch {
	case err == nil:
		return nil
	case errors.As(err, &kind):
		if _, number := into.(*uint64); number {
			return malformed("%s: write a whole number from 0 without quotes", name)
		}
		return malformed("%s: a JSON %s does not fit here", name, kind.Value)
	}
	if _, isKind := into.(*chain.TxKind); isKind {
		return chain.Refuse(chain.RefusedUnknownKind, "%s: %v", name, err)
	}
	return malformed("%s: %v", name, err)
}

func malformed(format string, args ...any) error {
	return chain.Refuse(chain.RefusedMalformed, format, args...)
}

// pageSize reads ?limit=.
func pageSize(given *int, normal, most int) (int, error) {
	switch {
	case given == nil:
		return normal, nil
	case *given < 1 || *given > most:
		return 0, fail(api.CodeBadParameter, fmt.Sprintf("limit: it must be from 1 to %d", most))
	}
	return *given, nil
}

// numberCursor reads the ?cursor= of a list whose cursors are numbers.
func numberCursor(given *string, start uint64) (uint64, error) {
	if text(given) == "" {
		return start, nil
	}
	v, err := strconv.ParseUint(*given, 10, 64)
	if err != nil {
		return 0, ErrBadCursor
	}
	return v, nil
}

// waitTime reads ?wait=final&timeout=; 0 is not to wait.
func (s *Server) waitTime(wait, timeout *string) (time.Duration, error) {
	switch {
	case wait == nil && timeout == nil:
		return 0, nil
	case wait == nil:
		return 0, fail(api.CodeBadParameter, "timeout: it limits a wait, so add wait=final, or leave it out")
	case *wait != "final":
		return 0, fail(api.CodeBadParameter, "wait: the only thing to wait for is `final`")
	case timeout == nil:
		return min(defaultWait, s.opts.Limits.Wait), nil
	}
	d, err := time.ParseDuration(*timeout)
	if err != nil || d <= 0 || d > s.opts.Limits.Wait {
		return 0, fail(api.CodeBadParameter, fmt.Sprintf("timeout: write a time such as 500ms or 30s, at most %s", s.opts.Limits.Wait))
	}
	return d, nil
}
