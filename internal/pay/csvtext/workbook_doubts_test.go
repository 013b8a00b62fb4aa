package csvtext

import (
	"fmt"
	"strings"
	"testing"
)

func TestWhatAPersonMaySeeDifferentlyIsReported(t *testing.T) {
	t.Parallel()
	const formats = `<dxfs><dxf><font><strike val="0"/></font></dxf><dxf><font><strike/></font></dxf></dxfs></styleSheet>`
	withRule := func(rule string) []byte {
		return workbook("", sheetWith(1, "", one, `<conditionalFormatting sqref="A1">`+rule+`</conditionalFormatting>`),
			parts{"xl/styles.xml": inNamespace(strings.Replace(styles, "</styleSheet>", formats, 1))})
	}
	corrected := func(strike string) []byte {
		return workbook(row(`<c t="inlineStr"><is><r><rPr>` + strike + `</rPr><t>120</t></r><r><t> 100</t></r></is></c>`))
	}
	formula, first := row(`<c><f>B1*2</f><v>8</v></c>`, number("1", general)), map[Cell]bool{{1, 1}: true}
	twoRows := row(text("a"), text("USD")) + row(text("b"))

	for name, c := range map[string]struct {
		file []byte
		want Doubts
	}{
		"a rule that strikes":        {withRule(`<cfRule dxfId="1"/>`), Doubts{StrikesByRule: true}},
		"a rule with its own format": {withRule(`<cfRule><dxf><font><strike/></font></dxf></cfRule>`), Doubts{StrikesByRule: true}},
		"another rule":               {withRule(`<cfRule dxfId="0"/>`), Doubts{}},
		"a correction":               {corrected(`<strike/>`), Doubts{PartlyStruck: first}},
		"no correction":              {corrected(`<strike val="false"/>`), Doubts{}},
		"a filled template":          {workbook(formula, sheets(may, `<calcPr fullCalcOnLoad="1"/>`)), Doubts{Uncalculated: first}},
		"manual calculation":         {workbook(formula, sheets(may, `<calcPr calcMode="manual" calcOnSave="0"/>`)), Doubts{Uncalculated: first}},
		"a calculated formula":       {workbook(formula), Doubts{}},
		"merged rows":                {workbook("", sheetWith(1, "", twoRows, merged("B1:B2"))), Doubts{Merged: map[Cell]string{{2, 2}: "USD"}}},
		"merged columns":             {workbook("", sheetWith(1, "", twoRows, merged("A2:B2"))), Doubts{}},
	} {
		if got, err := decode(c.file); err != nil || fmt.Sprint(got.Doubts) != fmt.Sprint(c.want) {
			t.Errorf("%s: got %+v, %v; want %+v", name, got, err, c.want)
		}
	}
}

func TestTheUnitOfAGeneralFormatIsKept(t *testing.T) {
	t.Parallel()
	forints := inNamespace(strings.Replace(styles, `"00000"`, `"General&quot; HUF&quot;"`, 1))
	got, err := decode(workbook(row(number("98000", padded)), parts{"xl/styles.xml": forints}))
	if err != nil || got.CSV != "98000\n" || got.Units[Cell{1, 1}] != " HUF" {
		t.Errorf("got %+v, %v", got, err)
	}
}
