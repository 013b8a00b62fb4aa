package bucket

import (
	"bytes"
	"encoding/xml"
	"errors"
	"fmt"
	"io"
	"net/http"
	"strings"
)

var errNotS3 = errors.New("the answer is not that of an S3 server")

// foreignAnswer is an [errNotS3] that comes from a proxy or a web server. It says nothing about the bucket.
type foreignAnswer struct {
	status   int
	redirect string // the scheme and host that a redirect names; the rest may have a secret
}

func (f foreignAnswer) Unwrap() error { return errNotS3 }

func (f foreignAnswer) Error() string {
	if f.redirect != "" {
		return fmt.Sprintf("%v (HTTP status %d, a redirect to %.100s)", errNotS3, f.status, f.redirect)
	}
	return fmt.Sprintf("%v (HTTP status %d)", errNotS3, f.status)
}

func newForeignAnswer(resp *http.Response) foreignAnswer {
	answer := foreignAnswer{status: resp.StatusCode}
	if target, err := resp.Location(); err == nil && target.Host != "" {
		answer.redirect = target.Scheme + "://" + target.Host
	}
	return answer
}

// checkAnswer refuses an answer that is not an S3 server's. minio-go would take any 404 for a missing object or bucket,
// any 403 for a missing permission, and a web page for an empty listing. The body remains readable after a success.
func checkAnswer(req *http.Request, resp *http.Response, record *exchange) error {
	wantsObject := req.Method == http.MethodGet && req.URL.RawQuery == ""
	if wantsObject && resp.StatusCode == http.StatusOK {
		isPage := strings.HasPrefix(strings.ToLower(resp.Header.Get("Content-Type")), "text/html")
		if isPage || resp.Header.Get("Last-Modified") == "" {
			return newForeignAnswer(resp)
		}
		return nil
	}

	body, err := io.ReadAll(resp.Body)
	if err != nil {
		return err
	}
	_ = resp.Body.Close()
	resp.Body = io.NopCloser(bytes.NewReader(body))

	if resp.StatusCode == http.StatusOK {
		if !isResult(req, body) {
			return newForeignAnswer(resp)
		}
		return nil
	}

	var document struct {
		XMLName       xml.Name `xml:"Error"`
		Code, Details string
	}
	hasDocument := xml.Unmarshal(body, &document) == nil && document.Code != ""
	namesRegion := isMisdirected(resp.StatusCode) && resp.Header.Get("X-Amz-Bucket-Region") != ""
	hidesRegion := resp.StatusCode == http.StatusForbidden && req.URL.Query().Has("location") // the question is optional
	if !hasDocument && !namesRegion && !hidesRegion {
		return newForeignAnswer(resp)
	}
	record.details = document.Details
	return nil
}

// isResult reports whether the body of a success fits the request. Servers differ in the exact names of their documents.
func isResult(req *http.Request, body []byte) bool {
	root := rootElement(body)
	query := req.URL.Query()
	switch {
	case req.Method == http.MethodPut:
		return len(bytes.TrimSpace(body)) == 0 || strings.HasPrefix(root, "Put")
	case query.Has("list-type"):
		return strings.HasPrefix(root, "List") && root != "ListAllMyBucketsResult"
	case query.Has("location"):
		return strings.Contains(root, "Location") || strings.HasPrefix(root, "List") // a server may ignore the question
	}
	return true
}

// rootElement returns the name of the first element of an XML document, or nothing.
func rootElement(document []byte) string {
	decoder := xml.NewDecoder(bytes.NewReader(document))
	for {
		token, err := decoder.Token()
		if err != nil {
			return ""
		}
		if start, ok := token.(xml.StartElement); ok {
			return start.Name.Local
		}
	}
}
