package explorer

import (
	"bytes"
	"net/http"

	"github.com/labstack/echo/v4"

	"github.com/posnet/posnet/node/httpapi"
)

// rebase puts root before every path in a rendered page. Templates write their links as if the node were at "/", so
// that one rendering serves all visitors. Text from the chain cannot match, because its quotes are escaped.
func rebase(html []byte, root string) []byte {
	if root == "" {
		return html
	}
	for _, attribute := range []string{` href="`, ` src="`, ` action="`} {
		html = bytes.ReplaceAll(html, []byte(attribute+"/"), []byte(attribute+root+"/"))
	}
	return html
}

// redirect sends the browser to another page of the explorer.
func redirect(c echo.Context, path string) error {
	return c.Redirect(http.StatusSeeOther, httpapi.Root(c.Request())+path)
}
