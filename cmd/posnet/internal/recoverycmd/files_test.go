package recoverycmd

import (
	"encoding/binary"
	"os"
	"strings"
	"testing"
	"unicode/utf16"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/recovery"
)

// bothFiles returns the text of a report of validators 1 and 2, and that of their recovery.
func bothFiles(t *testing.T) (report, plan string) {
	t.Helper()
	reportPath, planPath := newPath(t), newPath(t)
	run(t, "report", "--node", nodeOf(t, 1)+","+nodeOf(t, 2), "--out", reportPath)
	run(t, halfPlan(t, planPath)...)
	return textOf(t, reportPath), textOf(t, planPath)
}

// planFrom are the arguments of a plan that asks no node.
func planFrom(t *testing.T, report string) []string {
	t.Helper()
	return []string{"plan", "--report", report, "--drop", address(3) + "," + address(4), "--reason", "a fire", "--out", newPath(t)}
}

func TestFilesMeanTheSameAfterAnEditorHasSavedThem(t *testing.T) {
	t.Setenv("POSNET_NODE", "")
	report, plan := bothFiles(t)
	want, _ := run(t, "show", fileWith(t, plan))

	for name, save := range map[string]func(string) string{
		"unchanged": func(s string) string { return s },
		"CRLF":      func(s string) string { return strings.ReplaceAll(s, "\n", "\r\n") },
		"BOM":       func(s string) string { return "\ufeff" + s },
		"one line":  func(s string) string { return strings.ReplaceAll(s, "\n", "") },
		"UTF-16": func(s string) string {
			b, _ := binary.Append(nil, binary.LittleEndian, utf16.Encode([]rune("\ufeff"+s)))
			return string(b)
		},
	} {
		shown, _ := run(t, "show", fileWith(t, save(plan)))
		planned, _ := run(t, planFrom(t, fileWith(t, save(report)))...)
		if shown != want || planned != want {
			t.Errorf("%s: show prints\n%s\nand plan prints\n%s\nwant\n%s", name, shown, planned, want)
		}
	}
}

func TestDamagedAndWrongFilesAreRefused(t *testing.T) {
	t.Setenv("POSNET_NODE", "")
	report, plan := bothFiles(t)
	const genesis = `{"chainId": "web", "validators": []}`

	for _, c := range []struct{ text, says string }{
		{"", "not a recovery file"},
		{plan[:len(plan)/2], "damaged"},
		{strings.Replace(plan, "a fire", "a flood", 1), "does not have the fingerprint"},
		{genesis, "not a recovery file"},
		{report, "not a recovery file"},
	} {
		clitest.Refused(t, newRoot(), c.says, "show", fileWith(t, c.text))
	}

	for _, c := range []struct{ text, says string }{
		{"", "not a file of 'posnet recovery report'"},
		{report[:len(report)/2], "damaged"},
		{strings.Replace(report, address(1), "pos1x", 1), "the report is damaged"},
		{strings.Replace(report, `"genesisHash": "01`, `"genesisHash": "03`, 1), "genesis hash"},
		{`{"format": "` + reportFormat + `", "reports": [null]}`, "entry is missing"},
		{genesis, "not a file of 'posnet recovery report'"},
		{plan, `its format is "posnet-recovery-1"`},
	} {
		clitest.Refused(t, newRoot(), c.says, planFrom(t, fileWith(t, c.text))...)
	}
}

func TestAReportHasASizeLimit(t *testing.T) {
	t.Parallel()
	path := fileWith(t, "{ }")
	if err := os.Truncate(path, 3*maxReportBytes); err != nil {
		t.Fatal(err)
	}
	if _, err := readReports(path); err == nil || !strings.Contains(err.Error(), "too large") {
		t.Errorf("got %v, want the file to be too large", err)
	}
}

// FuzzReports plans from whatever a report file holds. The result must be explained, or be a file that nodes can read.
func FuzzReports(f *testing.F) {
	path := newPath(f)
	if err := WriteReports(path, []*recovery.Report{reportOf(1, 2), reportOf(2, 1)}); err != nil {
		f.Fatal(err)
	}
	f.Add([]byte(textOf(f, path)))
	f.Add([]byte(`{"format": "` + reportFormat + `", "reports": [{}, null]}`))
	request := recovery.Request{Drop: []chain.Address{identity(3).Address, identity(4).Address}, Reason: "a fire"}

	f.Fuzz(func(t *testing.T, text []byte) {
		reports, err := parseReports(text)
		if err != nil {
			return
		}
		list, err := recovery.Plan(reports, request)
		if err != nil {
			if new(PlanFlags).explain(err, request, reports) == nil {
				t.Fatalf("the error %v is lost", err)
			}
			return
		}
		if read, err := recovery.Parse(list.MarshalFile()); err != nil || read.Fingerprint() != describe(list).Fingerprint {
			t.Fatalf("the plan cannot be read back: %v", err)
		}
	})
}
