package yamlfile_test

import (
	"errors"
	"testing"

	"github.com/posnet/posnet/pkg/files/textfile"
	"github.com/posnet/posnet/pkg/files/yamlfile"
)

func TestAFileWithTooManyValuesIsRefused(t *testing.T) {
	t.Parallel()
	fiveValues := []byte("[a, b, c, d, e]")

	if documents, err := yamlfile.Documents(fiveValues, 5); err != nil || len(documents) != 1 {
		t.Errorf("at the limit: %d documents, %v", len(documents), err)
	}
	if _, err := yamlfile.Documents(fiveValues, 4); !errors.Is(err, textfile.ErrTooLarge) {
		t.Errorf("above the limit: %v, want %v", err, textfile.ErrTooLarge)
	}
}
