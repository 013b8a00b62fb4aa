package recoverycmd

import (
	"bytes"
	"encoding/json"
	"errors"
	"fmt"
	"io"
	"io/fs"
	"slices"

	"github.com/dustin/go-humanize"

	"github.com/posnet/posnet/cmd/posnet/cli"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/pkg/files/textfile"
)

const (
	reportFormat   = "posnet-recovery-report-1"
	maxReportBytes = 32 << 20
)

// errOtherContent continues a sentence that begins with the name of a file.
var errOtherContent = errors.New("exists and has other content")

// reportFile is the file of posnet recovery report.
type reportFile struct {
	Format  string             `json:"format"`
	Reports []*recovery.Report `json:"reports"`
}

// WriteReports writes a file for --report. It does not replace a file with other content.
func WriteReports(path string, reports []*recovery.Report) error {
	text, err := json.MarshalIndent(reportFile{Format: reportFormat, Reports: reports}, "", "  ")
	if err != nil {
		return fmt.Errorf("encode the reports: %w", err)
	}
	if len(text) >= maxReportBytes {
		return fmt.Errorf("the reports need more than %s: write a file for fewer nodes", humanize.IBytes(maxReportBytes))
	}
	return writeOnce(path, append(text, '\n'))
}

// PrintReports writes the text of such a file.
func PrintReports(w io.Writer, reports []*recovery.Report) error {
	return cli.Render(w, "json", reportFile{Format: reportFormat, Reports: reports}, nil)
}

func readReports(path string) ([]*recovery.Report, error) {
	text, err := textfile.Read(path, maxReportBytes)
	if err != nil {
		return nil, fmt.Errorf("read the report: %w", err)
	}
	reports, err := parseReports(text)
	if err != nil {
		return nil, fmt.Errorf("%s: %w", path, err)
	}
	return reports, nil
}

// ParseReports reads what [PrintReports] has written.
func ParseReports(text []byte) ([]*recovery.Report, error) {
	if len(text) > maxReportBytes {
		return nil, fmt.Errorf("the report has more than %s", humanize.IBytes(maxReportBytes))
	}
	return parseReports(text)
}

// parseReports reads a clean text. Reports are claims: the members check the record that is planned from them.
func parseReports(text []byte) ([]*recovery.Report, error) {
	const notAReport = "this is not a file of 'posnet recovery report'"

	if err := chain.CheckJSON(text); err != nil {
		return nil, fmt.Errorf("%s, or it is damaged: %w", notAReport, err)
	}
	var head struct {
		Format string `json:"format"`
	}
	if err := json.Unmarshal(text, &head); err != nil {
		return nil, fmt.Errorf("%s, or it is damaged: %w", notAReport, err)
	}
	if head.Format != reportFormat {
		return nil, fmt.Errorf("%s: its format is %.40q, not %q", notAReport, head.Format, reportFormat)
	}

	var file reportFile
	if err := json.Unmarshal(text, &file); err != nil {
		return nil, fmt.Errorf("the report is damaged: %w", err)
	}
	isEmpty := func(r *recovery.Report) bool { return r == nil || r.Genesis.IsZero() }
	if len(file.Reports) == 0 || slices.ContainsFunc(file.Reports, isEmpty) {
		return nil, errors.New("the report is damaged: a node's entry is missing")
	}
	return file.Reports, nil
}

// writeOnce creates a file, unless it has this text already. Another file stays, because nodes may have adopted it.
func writeOnce(path string, text []byte) error {
	if path == "" {
		return errors.New("--out is empty: name the file to write")
	}
	err := cli.WriteNew(path, text, 0o644)
	if !errors.Is(err, fs.ErrExist) {
		return err
	}

	if !hasText(path, text) {
		return fmt.Errorf("%s %w: keep it, and name a new file with --out", path, errOtherContent)
	}
	return nil
}

func hasText(path string, text []byte) bool {
	if textfile.IsPipe(path) {
		return false
	}
	existing, err := textfile.Read(path, len(text))
	return err == nil && bytes.Equal(bytes.TrimSpace(existing), bytes.TrimSpace(text))
}
