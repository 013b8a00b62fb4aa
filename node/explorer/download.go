package explorer

import (
	"errors"
	"fmt"
	"net/http"
	"strings"

	"github.com/labstack/echo/v4"

	"github.com/posnet/posnet/node/httpapi"
	"github.com/posnet/posnet/node/httpapi/api"
	"github.com/posnet/posnet/node/statement"
)

// filePath follows the path of an account.
func filePath(format statement.Format) string { return "/statement." + string(format) }

// downloadPage is the route of the statement in a format.
func (e *Explorer) downloadPage(format statement.Format) httpapi.Page {
	return httpapi.Page{
		Method: http.MethodGet, Path: "/accounts/:address" + filePath(format), Costs: 64,
		IsLongRead: func(echo.Context) bool { return true }, Serve: e.download(format),
	}
}

// download answers with the file of a whole statement, and never with the part that fits into the limit.
func (e *Explorer) download(format statement.Format) echo.HandlerFunc {
	return func(c echo.Context) error {
		f, err := filterOf(c, c.QueryParam("asset"))
		if err != nil {
			return err
		}
		if f.Mistake != nil {
			return httpapi.Fail(api.CodeBadParameter, f.Mistake.Error())
		}

		s, err := e.readStatement(c.Request().Context(), e.reader(e.backend.Chain(), e.moment(), e.maxEntries), f)
		_, unknownPeriod := errors.AsType[*statement.UnknownPeriodError](err)
		_, unseenEnd := errors.AsType[*statement.UnseenEndError](err)
		switch {
		case unseenEnd:
			return httpapi.Fail(api.CodeUnavailable, err.Error())
		case unknownPeriod:
			return httpapi.Fail(api.CodePruned, err.Error())
		case errors.Is(err, statement.ErrTooLong) || (err == nil && s.Shortened):
			return httpapi.Fail(api.CodeBadParameter, fmt.Sprintf(
				"the account has too many entries for the explorer: choose a shorter period, or run %s -o %s", f.Command(), format))
		case err != nil:
			return err
		}

		name := fileName(s)
		if format != statement.CSV && s.Provisional && s.Period.IsLimited() { // scripts know the CSV by its name
			name += "-provisional"
		}
		header := c.Response().Header()
		header.Set(echo.HeaderContentType, format.MediaType())
		header.Set(echo.HeaderContentDisposition, fmt.Sprintf("attachment; filename=%q", name+"."+string(format)))
		header.Set(echo.HeaderCacheControl, "no-cache")
		return s.Write(c.Response(), format, nil)
	}
}

// fileName says so if the node lacks the beginning of the period.
func fileName(s *statement.Statement) string {
	name := s.Account.String() + "-" + s.Asset
	if s.Period.IsLimited() {
		name += "-" + s.Period.Name()
	}
	if s.TimeZone != "" {
		name += "-" + strings.ReplaceAll(s.TimeZone, "/", "-")
	}
	if s.Gap != nil {
		name += fmt.Sprintf("-from-block-%d", s.Gap.Height)
	}
	return name
}
