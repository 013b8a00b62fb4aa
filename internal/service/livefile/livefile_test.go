package livefile_test

import (
	"bytes"
	"log/slog"
	"os"
	"path/filepath"
	"strconv"
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/service/livefile"
)

func TestAValueFollowsItsFileAndOutlastsAFault(t *testing.T) {
	t.Parallel()
	path := filepath.Join(t.TempDir(), "number")
	var log bytes.Buffer
	parsed := 0
	source := livefile.Source[int]{Paths: []string{path}, MaxBytes: 4, Log: slog.New(slog.NewTextHandler(&log, nil))}
	source.Parse = func(contents [][]byte) (int, error) {
		parsed++
		return strconv.Atoi(string(contents[0]))
	}
	if _, err := livefile.Load(source); err == nil {
		t.Fatal("a missing file is accepted at the start")
	}

	os.WriteFile(path, []byte("1"), 0o600)
	value, err := livefile.Load(source)
	if err != nil {
		t.Fatal(err)
	}
	for _, step := range []struct {
		content string
		want    int
		isValid bool
	}{{"1", 1, true}, {"2", 2, true}, {"x", 2, false}, {"x", 2, false}, {"12345", 2, false}, {"3", 3, true}} {
		os.WriteFile(path, []byte(step.content), 0o600)
		if got, err := value.Current(); got != step.want || (err == nil) != step.isValid {
			t.Errorf("%q gives %d, %v", step.content, got, err)
		}
	}

	if warnings := strings.Count(log.String(), "level=WARN"); parsed != 4 || warnings != 2 {
		t.Errorf("the file was parsed %d times, want 4; the log should have 2 warnings:\n%s", parsed, &log)
	}
}
