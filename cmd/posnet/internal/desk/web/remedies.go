package web

import "regexp"

// remedies replace the flags and commands in a message by what a person can do on the pages. The first match applies.
var remedies = []struct {
	atTerminal *regexp.Regexp
	onPage     string
}{
	// The columns of a CSV file.
	{regexp.MustCompile(`choose one with --column \w+=NAME or its number$`), "remove or rename all but one"},
	{regexp.MustCompile(`choose one of (.*) with --column (\w+)=NAME$`), `rename one of $1 to "$2"`},
	{regexp.MustCompile(`the memo: give --column memo=.*`), `the memo: rename it to "memo", or remove it`},
	{regexp.MustCompile(`: give --column (\w+)=.* or --ignore-column .*`), `: remove the column, or make it the only one for "$1"`},
	{regexp.MustCompile(`: give --ignore-column .*`), ": remove the column"},
	{regexp.MustCompile(`or confirm (column \d+) with --column or --ignore-column$`), "or remove $1, or separate the columns with semicolons"},
	{
		regexp.MustCompile(`expected the fields from, to, amount, asset, memo; the amount must not be empty$`),
		`there is no amount: upload a CSV file with the headings "payee" and "amount", and an amount in each row`,
	},
	{regexp.MustCompile(`; --for names another$`), ": correct the row, or choose another account in this form"},

	// Its assets.
	{regexp.MustCompile(`give the asset with --asset, or choose a column .*`), "choose the asset in this form"},
	{regexp.MustCompile(`must not be empty without --asset$`), "is empty: fill it in, or choose it in this form"},
	{regexp.MustCompile(`or give (it with --asset|--asset .*)$`), "or choose the asset in this form"},
	{regexp.MustCompile(`contradicts --asset ([^\s:]+).*`), "is not $1, which this form names: correct one of them"},

	// Names that were used before.
	{regexp.MustCompile(`^the ticket of (.*) was used for another payment, .*',`), "the name $1 was used before: check the statement,"},
	{regexp.MustCompile(`see 'posnet query tx \w+'`), "check the statement"},
	{regexp.MustCompile(`^Restore the file, its flags and --memo;`), "Upload the file as it was;"},

	{regexp.MustCompile(`pay it with 'posnet tx transfer'$`), "enter its payment under Pay"},
}

// withRemedy rewrites one line of a message that was written for a terminal.
func withRemedy(line string) string {
	for _, r := range remedies {
		if r.atTerminal.MatchString(line) {
			return r.atTerminal.ReplaceAllString(line, r.onPage)
		}
	}
	return line
}
