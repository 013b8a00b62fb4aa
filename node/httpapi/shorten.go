package httpapi

import (
	"strings"

	"github.com/labstack/echo/v4"
)

const (
	// maxMessageBytes is the length of the longest error message. Only one that repeats a long input reaches it.
	maxMessageBytes = 1024
	// maxTypedBytes is the length of the longest value that a page takes from a form. No valid one is as long.
	maxTypedBytes = 256
)

// ShortenMessage leaves out the middle of a message that repeats a long input. Its ends say what is wrong, and where.
func ShortenMessage(message string) string { return shorten(message, maxMessageBytes) }

// ShortenTyped leaves out the middle of a value that is too long to be valid, so that a page can show it again.
func ShortenTyped(value string) string { return shorten(value, maxTypedBytes) }

func shorten(text string, most int) string {
	if len(text) <= most {
		return text
	}
	const gap = "…"
	half := (most - len(gap)) / 2
	return strings.ToValidUTF8(text[:half], "") + gap + strings.ToValidUTF8(text[len(text)-half:], "")
}

// shortenParameters applies [ShortenTyped] to the query of a page, whose forms and links repeat it. Echo parses a
// query once, so the page reads the shortened values.
func shortenParameters(c echo.Context) {
	for _, values := range c.QueryParams() {
		for i, value := range values {
			values[i] = ShortenTyped(value)
		}
	}
}
