//go:build !race || full

package main

import (
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	"github.com/chromedp/chromedp"

	"github.com/posnet/posnet/hack/testing/browsertest"
	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/hack/testing/require"
)

// millsEuros prints Mill's balance of euros in cents, in a shell that the demo has prepared.
const millsEuros = `echo "Mill has $(posnet query balances mill.pem -o json | jq -r --arg a "$EUR" '.balances[] | select(.asset == $a) | .amount')"`

func startDemo(t *testing.T, parent string, nodes int) *testDevnet {
	t.Helper()
	require.Programs(t, "bash", "jq") // for typedBeside
	return startDevnet(t, filepath.Join(parent, "demo"), nodes, "--demo", "--desk-port", fmt.Sprint(process.Ports(t, 1)))
}

// typedBeside runs a script in the directory in which a devnet was started.
func typedBeside(t *testing.T, d *testDevnet, script string) string {
	t.Helper()
	return runWithJobs(t, fmt.Sprintf("cd %q\nexport POSNET_NODE=%s\n%s", filepath.Dir(d.dir), d.urls[0], script), posnetDir(t))
}

func TestTheREADMEApprovesAnInvoiceAndTheFirstExampleRunsTwice(t *testing.T) {
	t.Parallel()
	d := startDemo(t, t.TempDir(), 1)
	approve := strings.Replace(blockWith(t, "../README.md", "demo/invoice.json"), "bin/posnet", "posnet", 1)
	accounts := blockWith(t, "getting-started.md", "for name in bank acme mill")
	example := blockWith(t, "getting-started.md", "posnet tx issue")

	said := typedBeside(t, d, strings.Join([]string{approve, "cd demo && . ./env", "demos=$EUR",
		accounts, example, example, `test "$EUR" = "$demos"`, millsEuros}, "\n"))
	clitest.Shows(t, said, "Mill has 139050\n") // 1250 - 380 + 420.50 + 100
	if strings.Contains(said, "posnet: ") {
		t.Errorf("a newcomer gets a warning or a note:\n%s", said)
	}
}

func TestTheDemoPrintsACommandThatTheChainRefusesAsAPaidInvoice(t *testing.T) {
	t.Parallel()
	d := startDemo(t, t.TempDir(), 1)
	printed := regexp.MustCompile(` tx transfer .*`).FindString(d.summary)
	if printed == "" {
		t.Fatalf("the demo prints no transfer:\n%s", d.summary)
	}

	inREADME := strings.TrimPrefix(blockWith(t, "../README.md", "demo/euros.txt"), "bin/")
	attempts := []string{"posnet" + printed, "posnet" + printed, inREADME}
	var script string
	for _, attempt := range attempts {
		script += strings.TrimSpace(attempt) + ` || echo "exit code $?"` + "\n"
	}
	said := typedBeside(t, d, script+"cd demo && . ./env\n"+millsEuros)

	refusal := regexp.MustCompile(`(?m)^posnet: the invoice "Steel sheets" .* was already paid .* 1250\.00 EURB.*\nexit code 1$`)
	if got := len(refusal.FindAllString(said, -1)); got != len(attempts) {
		t.Errorf("%d of %d attempts were refused as a paid invoice:\n%s", got, len(attempts), said)
	}
	clitest.Shows(t, said, "Mill has 87000\n") // 1250 - 380
}

func TestAVisitorApprovesTheInvoiceOfTheDemoInABrowser(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("starts four nodes three times, and a browser")
	}
	parent := t.TempDir()
	d := startDemo(t, parent, 4)
	sees := func(tab *browsertest.Tab, parts ...string) {
		t.Helper()
		clitest.Shows(t, browsertest.Eval[string](tab, "document.querySelector('main').innerText"), parts...)
	}
	click := func(selector string) chromedp.Action[chromedp.Void] { return chromedp.Click(chromedp.CSS(selector)) }

	explorer := browsertest.Open(t, d.urls[0])
	explorer.Visit("/")
	sees(explorer, "Bank", "Acme", "Mill", "Carrier", "EURB", "Mill's node")
	explorer.Do(chromedp.Navigate("data:,")) // the page would report that its node has stopped

	link := regexp.MustCompile(`http://Ben:\w+@(\S+)`).FindStringSubmatch(d.summary)
	if link == nil {
		t.Fatalf("the demo prints no link to its desk:\n%s", d.summary)
	}
	desk := browsertest.Open(t, "http://"+link[1])
	desk.Do(chromedp.Navigate(link[0]))
	sees(desk, "1 open request", "invoice-17", "waits for you")
	desk.Follow(click(".open a"))
	sees(desk, "420.50", "Mill", "Approved by Ann", "ben.pem")
	desk.Until(`/Entered\s+.* by Ann/.test(document.querySelector("main").innerText)`)

	// The prominent button asks for the file, and choosing that approves. The test takes the place of the dialog.
	desk.Do(chromedp.Evaluate[chromedp.Void](`document.querySelector("[type=file]").addEventListener("click", (event) => {
		event.preventDefault();
		window.isAsked = true;
	})`), click("button.first:enabled"))
	desk.Until("window.isAsked === true")
	desk.Follow(chromedp.SetUploadFiles(chromedp.CSS("[type=file]"), []string{filepath.Join(d.dir, "ben.pem")}))
	desk.Do(chromedp.WaitVisible(chromedp.CSS("#status.final")))

	for range 2 { // the second start finds a request that still waits
		d.stop()
		d = startDemo(t, parent, 4)
		clitest.Shows(t, d.summary, "invoice-18")
		said := typedBeside(t, d, "cd demo && . ./env\nposnet tx waiting -o json | jq -c '[.requests[].name]'\n"+millsEuros)
		clitest.Shows(t, said, `["invoice-18"]`, "Mill has 129050\n")
	}
}

// hack/scripts/up.sh runs this command, and tells its user to run the last line of the output.
func TestTheSceneOfMakeUpIsSafeToRepeat(t *testing.T) {
	t.Parallel()
	if testing.Short() {
		t.Skip("plays the scene three times")
	}
	d := startDevnet(t, filepath.Join(t.TempDir(), "net"), 1)
	const scene = `posnet devnet scene "$POSNET_NODE" net/faucet.pem keys | tee scene` + "\n"

	said := typedBeside(t, d, scene+scene+clitest.AsPosnet+`=1 eval "$(tail -n 1 scene)"`+"\n"+scene+
		`cd keys; EUR=$(grep -Eo 'EURB(\.[0-9]+){2}' ../scene)`+"\n"+millsEuros)
	clitest.Shows(t, said, "Acme paid Mill", "invoice-17", "invoice-18", "Mill has 129050\n")
	if _, err := os.Stat(filepath.Join(filepath.Dir(d.dir), "keys", "names.txt")); err != nil {
		t.Error(err)
	}
}
