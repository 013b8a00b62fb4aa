package httpapi

import (
	"net/http"
	"strings"

	"github.com/labstack/echo/v4"
)

// operatorAgent is the User-Agent of the operator. It tries tokens and protocols that a node may not have yet, and its
// conditions report what it cannot read.
const operatorAgent = "posnet-operator"

// countRefusal counts an answer that has kept an application or a person out.
func (s *Server) countRefusal(r *http.Request, code int) {
	if code >= http.StatusBadRequest && !isExpectedRefusal(r, code) {
		s.opts.Metrics.Refusal(code)
	}
}

// isExpectedRefusal reports whether a refusal is part of the normal work of the operator or of a browser.
func isExpectedRefusal(r *http.Request, code int) bool {
	return strings.HasPrefix(r.UserAgent(), operatorAgent) || (code == http.StatusUnauthorized && precedesLogin(r))
}

// precedesLogin reports whether a request is for a page and has no credentials. A browser sends them only after a 401.
func precedesLogin(r *http.Request) bool {
	outsideAPI := !strings.HasPrefix(r.URL.Path, BasePath+"/")
	forPage := outsideAPI || strings.Contains(r.Header.Get(echo.HeaderAccept), echo.MIMETextHTML)
	return forPage && r.Header.Get(echo.HeaderAuthorization) == ""
}

// refuseEarly counts and returns an error with which transactions are refused before the pool has seen them.
func (s *Server) refuseEarly(err error) error {
	if err != nil && s.opts.Refused != nil {
		s.opts.Refused(err)
	}
	return err
}
