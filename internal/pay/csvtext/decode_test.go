package csvtext

import (
	"archive/zip"
	"bytes"
	"errors"
	"fmt"
	"maps"
	"strings"
	"testing"
	"time"
)

// The indexes of the styles in a test's workbook.
const (
	general = iota
	euros
	day
	padded
	struck
	wholeDollars
)

const styles = `<styleSheet><numFmts><numFmt numFmtId="164" formatCode="#,##0.00\ &quot;€&quot;"/>
<numFmt numFmtId="165" formatCode="00000"/></numFmts><fonts><font/><font><strike/></font></fonts>
<cellXfs><xf/><xf numFmtId="164"/><xf numFmtId="14"/><xf numFmtId="165"/><xf fontId="1" applyFont="1"/>
<xf numFmtId="5"/></cellXfs></styleSheet>`

// parts are the files in a workbook, by name.
type parts map[string]string

// workbook has one sheet with these rows. Each of changes replaces some parts.
func workbook(rows string, changes ...parts) []byte {
	const relation = `<Relationship Id="%s" Target="%s" Type="http://schemas.openxmlformats.org/officeDocument/2006/relationships/%s"/>`
	all := parts{
		"_rels/.rels": "<Relationships xmlns='http://schemas.openxmlformats.org/package/2006/relationships'>" +
			fmt.Sprintf(relation, "w", "xl/workbook.xml", "officeDocument") + "</Relationships>",
		"xl/_rels/workbook.xml.rels": "<Relationships xmlns='http://schemas.openxmlformats.org/package/2006/relationships'>" +
			fmt.Sprintf(relation, "a", "worksheets/sheet1.xml", "worksheet") +
			fmt.Sprintf(relation, "b", "worksheets/sheet2.xml", "worksheet") + "</Relationships>",
		"xl/styles.xml":        inNamespace(styles),
		"xl/sharedStrings.xml": inNamespace(`<sst><si><r><t>Mü</t></r><r><t>ller</t></r></si></sst>`),
	}
	for _, change := range append([]parts{sheets(may, ""), sheetWith(1, "", rows, "")}, changes...) {
		maps.Copy(all, change)
	}
	return zipped(all)
}

func zipped(all parts) []byte {
	var file bytes.Buffer
	archive := zip.NewWriter(&file)
	for name, content := range all {
		part, _ := archive.Create(name)
		part.Write([]byte(content))
	}
	archive.Close()
	return file.Bytes()
}

func inNamespace(document string) string {
	return strings.Replace(document, ">", ` xmlns="http://schemas.openxmlformats.org/spreadsheetml/2006/main"
		xmlns:r="http://schemas.openxmlformats.org/officeDocument/2006/relationships">`, 1)
}

const (
	may        = `<sheet name="May" sheetId="1" r:id="a"/>`
	june       = `<sheet name="June" sheetId="2" r:id="b"/>`
	hiddenJune = `<sheet name="June" sheetId="2" r:id="b" state="hidden"/>`
)

func sheets(list, after string) parts {
	return parts{"xl/workbook.xml": inNamespace("<workbook><sheets>" + list + "</sheets>" + after + "</workbook>")}
}

func sheetWith(number int, before, rows, after string) parts {
	content := "<worksheet>" + before + "<sheetData>" + rows + "</sheetData>" + after + "</worksheet>"
	return parts{fmt.Sprintf("xl/worksheets/sheet%d.xml", number): inNamespace(content)}
}

func row(cells ...string) string { return "<row>" + strings.Join(cells, "") + "</row>" }

func text(content string) string { return `<c t="inlineStr"><is><t>` + content + `</t></is></c>` }

func number(stored string, style int) string {
	return fmt.Sprintf(`<c s="%d"><v>%s</v></c>`, style, stored)
}

func merged(cells string) string { return `<mergeCells><mergeCell ref="` + cells + `"/></mergeCells>` }

var (
	one = row(number("1", general))
	// wideLines are cells in the last column, each in another line than the one before.
	wideLines = strings.Repeat(`<c r="XFD1"/><c r="XFD2"/>`, 10)
)

var readable = map[string]struct {
	file        []byte
	csv, number string // the number is that of the first cell
}{
	"UTF-8":               {[]byte("Müller;€\r\n"), "Müller;€", ""},
	"UTF-8 with its mark": {[]byte("\ufeffDvořák;1"), "Dvořák;1", ""},
	"UTF-16":              {[]byte("\xff\xfe\x59\x01;\x001\x00"), "ř;1", ""},

	"texts":               {workbook(row(text("1.234"), `<c t="s"><v>0</v></c>`, text("a;\nb"))), "1.234;Müller;\"a; / b\"\n", ""},
	"a currency":          {workbook(row(number("2450.5", euros))), "2,450.50 €\n", "2450.5"},
	"a rounded number":    {workbook(row(number("10.126", euros))), "10.13 €\n", "10.126"},
	"a built-in currency": {workbook(row(number("1210.4", wholeDollars))), "1,210\n", "1210.4"},
	"a date":              {workbook(row(number("46418", day))), "2027-01-31\n", "46418"},
	"leading zeros":       {workbook(row(number("42", padded))), "00042\n", "42"},
	"an exponent":         {workbook(row(number("2.0270001234E+13", general))), "20270001234000\n", "20270001234000"},
	"binary digits":       {workbook(row(number("1234567890.0999999", general))), "1234567890.1\n", "1234567890.1"},
	"a difference":        {workbook(row(`<c><f>B1-C1</f><v>50.450000000000273</v></c>`)), "50.45\n", "50.45"},
	"an empty result":     {workbook(row(text("a"), `<c t="str"><f>""</f><v></v></c>`)), "a;\n", ""},
	"gaps":                {workbook(one + `<row r="4"><c r="C4" t="b"><v>1</v></c></row>`), "1;;\n\n\n;;TRUE\n", "1"},
	"a hidden empty row":  {workbook(one + `<row hidden="1"><c/></row>`), "1\n", "1"},
	"a list of formulas":  {workbook(one, parts{"xl/calcChain.xml": inNamespace("<calcChain>" + wideLines + "</calcChain>")}), "1\n", "1"},
	"an empty sheet":      {workbook(one, sheets(june+may, ""), sheetWith(2, "", "", "")), "1\n", "1"},
	"a column of width 0 in a hidden sheet": {
		workbook(one, sheets(hiddenJune+may, ""), sheetWith(2, `<cols><col min="1" max="1" width="0"/></cols>`, row(text("x")), "")), "1\n", "1",
	},
	"a hidden sheet":       {workbook(one, sheets(hiddenJune+may, ""), sheetWith(2, "", row(text("x")), "")), "1\n", "1"},
	"merged cells are one": {workbook("", sheetWith(1, "", one+row("<c/>", text("b")), merged("A1:A2"))), "1;\n;b\n", "1"},
}

func isMill(value string) bool { return value == "Mill" }

func decode(content []byte) (*Text, error) { return Decode(content, isMill) }

func TestASheetWithoutAnAccountIsSkippedAndNamed(t *testing.T) {
	t.Parallel()
	got, err := decode(workbook(row(text("Read me")), sheets(may+june, ""), sheetWith(2, "", row(text("Mill")), "")))
	if err != nil || got.CSV != "Mill\n" || fmt.Sprint(got.OtherSheets) != "[May]" {
		t.Errorf("got %+v, %v", got, err)
	}
}

func TestAWorkbookIsRefusedAtItsTimeLimit(t *testing.T) {
	t.Parallel()
	if got, err := decodeWorkbook(workbook(one), isMill, func(time.Duration) time.Duration { return 0 }); !errors.Is(err, errTooSlow) {
		t.Errorf("got %+v, %v", got, err)
	}
}

func TestASmallWorkbookDoesNotWaitForALargeOne(t *testing.T) {
	decodingLarge.Lock()
	defer decodingLarge.Unlock()
	if _, err := decode(workbook(one)); err != nil {
		t.Error(err)
	}
}

func TestAFileIsReadAsAPersonSeesIt(t *testing.T) {
	t.Parallel()
	for name, c := range readable {
		got, err := decode(c.file)
		if err != nil || got.CSV != c.csv || got.Numbers[Cell{1, 1}] != c.number {
			t.Errorf("%s: got %+v, %v; want %q with the number %q", name, got, err, c.csv, c.number)
		}
	}
}

var doubtful = []struct {
	file []byte
	says string
}{
	{[]byte("\xd0\xcf\x11\xe0\xa1\xb1\x1a\xe1"), ".xls or .ods"},
	{zipped(parts{"mimetype": "application/vnd.oasis.opendocument.spreadsheet"}), ".xls or .ods"},
	{[]byte("a;1\nDvo\xf8\xe1k;2"), "as line 2 shows: save it as CSV UTF-8, or as a workbook"},
	{[]byte("Müller;\xa3"), "save it as CSV UTF-8"},
	{[]byte("\ufeffM\xfcller"), "save it as CSV UTF-8"},
	{[]byte("\xff\xfea\x00;\x001\x000"), "save it as CSV UTF-8"},
	{workbook(`<row><c r="XFD1"><v>1</v></c></row>`), "more than 1000 columns"},
	{[]byte("a\x00;\x001\x00"), "save it as CSV UTF-8"},
	{[]byte("\xff\xfe\x00\x00a\x00\x00\x00"), "save it as CSV UTF-8"},
	{workbook(one, parts{"xl/styles.xml": strings.Replace(styles, "00000", strings.Repeat("0", maxFormatBytes+1), 1)}), "a number format"},
	{workbook(row(text("Mill")), sheets(may+june, ""), sheetWith(2, "", row(text(" Mill ")), "")), `"June" with "Mill"`},
	{workbook(one)[:100], "damaged"},
	{workbook(one + "<row><c><v>2"), "damaged"},
	{workbook(row(text("a"), `<c t="s"><v>7</v></c>`, text("b"))), "damaged"},
	{workbook(""), "are empty"},
	{workbook(one, sheets(may+june, ""), sheetWith(2, "", one, "")), `several sheets, such as "May" and "June"`},
	{workbook(one + `<row hidden="1">` + text("a") + `</row>`), "line 2: the cell A2 is in a hidden or filtered row"},
	{workbook(`<row r="5" hidden="1">` + text("a") + `</row>`), "A5 is in a hidden or filtered row"},
	{workbook("", sheetWith(1, `<cols><col min="1" max="1" hidden="1"/></cols>`, one, "")), "A1 is in a hidden column"},
	{workbook(one + `<row ht="0" customHeight="1">` + text("a") + `</row>`), "A2 is in a hidden or filtered row"},
	{workbook(`<row r="5" ht="0.00">` + text("a") + `</row>`), "A5 is in a hidden or filtered row"},
	{workbook("", sheetWith(1, `<cols><col min="1" max="3" width="0"/></cols>`, one, "")), "A1 is in a hidden column"},
	{workbook("", sheetWith(1, "", one+row(text("a")), merged("A1:A2"))), "A2 has a value that a merged cell covers"},
	{workbook(row(number("1", struck))), "struck through"},
	{workbook(row(`<c t="e"><f>1/0</f><v>#DIV/0!</v></c>`)), `has the error "#DIV/0!"`},
	{workbook(one + row(`<c><f>A1</f></c>`)), "A2 has a formula without its result"},
	{workbook(row(`<c><f>1+1</f><v>0</v></c>`), sheets(may, `<calcPr fullCalcOnLoad="1"/>`)), "without its result"},
	{workbook(row(number("1.23456789012346E+17", general))), "may have lost some"},
	{workbook(row(text(strings.Repeat("a", maxLineBytes)))), "line 1 has more than"},
	{workbook(strings.Repeat(`<row><c r="XFD1"/></row>`, 20)), "too many cells"},
	{workbook(row(text("a"), wideLines)), "too many cells"},
	{workbook(one + "<row" + strings.Repeat(` a=""`, maxTokenBytes/4) + "/>"), "when unpacked"},
	{workbook(one, sheets(may, strings.Repeat("<x/>", maxOtherElements))), "when unpacked"},
	{workbook(one, parts{"xl/sharedStrings.xml": "<sst><si><t>" + strings.Repeat("a", maxStringBytes+1)}), "a cell of the workbook has"},
}

func TestADoubtfulFileIsRefusedWithItsCause(t *testing.T) {
	t.Parallel()
	for i, c := range doubtful {
		if got, err := decode(c.file); err == nil || !strings.Contains(err.Error(), c.says) {
			t.Errorf("file %d: got %+v, %v; want %q", i, got, err, c.says)
		}
	}
}

func TestAWorkbookIsNotUnpackedBeyondItsLimit(t *testing.T) {
	t.Parallel()
	file := workbook(one, parts{"xl/media/zeros": string(make([]byte, maxUnpackedBytes))})
	if _, err := decode(file); err != errTooLarge {
		t.Errorf("%d bytes give %v, want %v", len(file), err, errTooLarge)
	}
}

// FuzzDecode also puts its input into a sheet, because few changes to a zip file pass its checksums.
func FuzzDecode(f *testing.F) {
	for _, c := range readable {
		f.Add(c.file)
	}
	f.Add([]byte(row(text("a"), number("1.5", euros), `<c r="D1" t="s"><f>A1</f><v>0</v></c>`) + `<row r="3" hidden="0"/>`))

	f.Fuzz(func(t *testing.T, content []byte) {
		for _, file := range [][]byte{content, workbook(string(content))} {
			got, err := decode(file)
			if err != nil {
				continue
			}
			lines := strings.Count(got.CSV, "\n")
			for cell, number := range got.Numbers {
				if cell.Line > lines || strings.Trim(number, "-.0123456789") != "" {
					t.Fatalf("%+v of %d lines has the number %q", cell, lines, number)
				}
			}
			if strings.Contains(got.CSV, "\r") {
				t.Fatalf("%q has a carriage return", got.CSV)
			}
		}
	})
}
