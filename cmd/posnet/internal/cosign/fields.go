package cosign

import (
	"io"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/internal/pay/review"
)

// ShowFields writes fields as the rows of a table with two columns.
func ShowFields(w io.Writer, fields []review.Field) {
	for _, field := range fields {
		cli.Rows(w, field.Label, field.Values...)
	}
}
