package released

import (
	"bytes"
	"context"
	"encoding/json"
	"fmt"
	"io"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/node/chain"
)

// The clients, as the conformance suite names them.
const (
	commandLine = "cli"
	golang      = "go"
	typeScript  = "typescript"
	python      = "python"
)

// client is the command line, or the driver of a library. hack/conformance/README.md describes drivers.
type client struct {
	language   string
	command    []string
	isReleased bool
}

func currentClients(t *testing.T) map[string]client {
	t.Helper()
	clients := map[string]client{commandLine: {language: commandLine, command: []string{os.Getenv("POSNET")}}}
	for _, language := range []string{golang, typeScript, python} {
		command, err := process.CommandIn(t.Context(), "POSNET_CONFORMANCE_"+strings.ToUpper(language))
		must(t, err)
		if len(command) > 0 {
			clients[language] = client{language: language, command: command}
		}
	}
	return clients
}

// clients builds the release's drivers for those libraries whose current drivers are given.
func (r release) clients(t *testing.T) map[string]client {
	t.Helper()
	clients := map[string]client{}
	for language, current := range currentClients(t) {
		var command []string
		switch language {
		case commandLine:
			command = []string{r.posnet}
		case golang:
			command = []string{filepath.Join(t.TempDir(), "godriver")}
			run(t, r.tree, "go", "build", "-o", command[0], "./hack/conformance/godriver")
		case typeScript:
			command = []string{"node", "--liftoff-only", filepath.Join(r.buildTypeScript(t, "check"), "dist-test", "driver.js")}
		case python:
			command = []string{current.command[0], "-B", filepath.Join(r.tree, "clients/python/driver.py")}
		}
		clients[language] = client{language, command, true}
	}
	return clients
}

// answer is a driver's, or what a command's output means in those terms.
type answer struct{ Result, Status, File, Message string }

// user uses the name of a trial with one client and one outbox.
type user struct {
	*trial
	client client
	box    string
	name   string // of the payment
	ctx    context.Context
	kill   context.CancelFunc

	// These belong to the process of a driver, and are nil before its first request.
	requests io.Writer
	answers  *json.Decoder
}

func (tr *trial) user(c client, outbox string) *user {
	ctx, kill := context.WithCancel(tr.t.Context())
	return &user{trial: tr, client: c, box: outbox, name: paymentName, ctx: ctx, kill: kill}
}

func (u *user) isCommandLine() bool { return u.client.language == commandLine }

func (u *user) act(action string) answer {
	return map[string]func() answer{"pay": u.pay, "approve": u.approve, "cancel": u.cancel}[action]()
}

// firstDeal has the rows that one transaction can pay.
func (tr *trial) firstDeal() []row { return tr.rows[:min(len(tr.rows), chain.MaxParts)] }

// rowsOf is how many rows an action pays.
func (u *user) rowsOf(action string) int {
	if action == "pay" && u.isCommandLine() {
		return len(u.rows)
	}
	return len(u.firstDeal())
}

// pay pays the name in its form. A library pays the first rows of a run as a deal with the run's name.
func (u *user) pay() answer {
	first := u.rows[0]
	switch {
	case u.isCommandLine() && u.form == asRun:
		return u.payRun()
	case u.isCommandLine():
		return u.tx("paid", append(u.transfer(), "--wait")...)
	case u.form == asRun:
		return u.request(fields{"op": "deal", "parts": u.firstDeal()})
	}
	return u.request(fields{"op": "pay", "to": first.To, "asset": first.Asset, "amount": fmt.Sprint(first.Amount), "memo": first.Memo})
}

func (u *user) transfer() []string {
	first := u.rows[0]
	return []string{"transfer", first.To, chain.FormatPOS(first.Amount), "--asset", first.Asset, "--memo", first.Memo, "--once", u.name}
}

func (u *user) payRun() answer { return u.tx("paid", append(u.runOf(u.rows), "--wait")...) }

func (u *user) runOf(rows []row) []string {
	csv := "to,amount,asset,memo\n"
	for _, r := range rows {
		csv += fmt.Sprintf("%s,%s,%s,%s\n", r.To, chain.FormatPOS(r.Amount), r.Asset, r.Memo)
	}
	return []string{"deal", "--parts", u.write("rows.csv", csv), "--once", u.name}
}

func (u *user) write(name, text string) (path string) {
	path = filepath.Join(u.t.TempDir(), name)
	must(u.t, os.WriteFile(path, []byte(text), 0o600))
	return path
}

// propose returns the text of an approval file.
func (u *user) propose() string {
	if !u.isCommandLine() {
		told := u.request(fields{"op": "propose", "parts": u.firstDeal()})
		if told.File == "" {
			u.t.Fatal("the proposal has failed")
		}
		return told.File
	}

	args := u.transfer()
	switch {
	case u.form == asRun && u.second.language == commandLine:
		args = u.runOf(u.rows)
	case u.form == asRun:
		args = u.runOf(u.firstDeal()) // a library reads no request
	}
	path := filepath.Join(u.t.TempDir(), "file.json")
	u.tx("ok", append(args, "--out", path)...)
	text, err := os.ReadFile(path)
	must(u.t, err)
	return string(text)
}

// approve approves the trial's file, and sends it.
func (u *user) approve() answer {
	if u.isCommandLine() {
		return u.tx("paid", "approve", u.write("file.json", u.file), "--wait")
	}

	file := u.file
	if approved := u.request(fields{"op": "approve", "file": file}); approved.Result == "ok" {
		file = approved.File
	}
	return u.request(fields{"op": "send", "file": file})
}

func (u *user) cancel() answer {
	if !u.isCommandLine() {
		return u.request(fields{"op": "cancel"})
	}

	told := u.tx("cancelled", "cancel", u.name, "--ticket", "--wait")
	if nextDeal := u.name + "#2"; !u.client.isReleased && told.Result == "refused" && strings.Contains(told.Message, nextDeal) {
		return u.tx("cancelled", "cancel", nextDeal, "--ticket", "--wait")
	}
	return told
}

func (u *user) lookUp() answer {
	if u.isCommandLine() {
		return u.command("ok", "query", "payment", u.account().String(), u.name)
	}
	return u.request(fields{"op": "lookup"})
}

func (u *user) tx(success string, args ...string) answer {
	return u.command(success, slices.Concat([]string{"tx"}, args, []string{"--key-file", u.keyFile()})...)
}

// command runs the command line. success is what exit code 0 means.
func (u *user) command(success string, args ...string) (told answer) {
	common := []string{"--outbox", u.box, "--node", u.gateway.url, "--timeout", process.Patience.String(), "-o", "json"}
	cmd := process.Command(u.ctx, slices.Concat(u.client.command, args, common)...)
	cmd.Env = append(cmd.Env, "XDG_STATE_HOME="+u.t.TempDir(), patientWithNodes)
	var stderr bytes.Buffer
	cmd.Stderr = &stderr
	out, _ := cmd.Output()

	_ = json.Unmarshal(out, &told) // the exit code decides
	told.Message += stderr.String()
	switch code := cmd.ProcessState.ExitCode(); {
	case code == 0:
		told.Result = success
	case code == 1 && told.Status == "cancelled":
		told.Result = "cancelled"
	case code == 1:
		told.Result = "refused"
	case code == 3 || code == 4 || u.ctx.Err() != nil:
		told.Result = "unknown"
	default:
		u.t.Fatalf("%s: exit code %d: %s", args, code, &stderr)
	}
	u.t.Logf("%s %s: %s %s: %s", u.client, args[:2], told.Result, told.Status, &stderr)
	return told
}

func (c client) String() string {
	if c.isReleased {
		return "released " + c.language
	}
	return "current " + c.language
}

// patientWithNodes keeps a client from giving up on a healthy node while the machine is busy.
var patientWithNodes = fmt.Sprint("POSNET_TEST_FIRST_TIMEOUT_MS=", process.Patience.Milliseconds())

type fields = map[string]any

func (u *user) request(request fields) (told answer) {
	if u.requests == nil {
		u.startDriver()
	}
	request["id"] = 1
	request["name"] = u.name
	must(u.t, json.NewEncoder(u.requests).Encode(request))

	if err := u.answers.Decode(&told); err != nil && u.ctx.Err() == nil {
		u.t.Fatalf("%s has no answer to %s: %v", u.client, request["op"], err)
	}
	u.t.Logf("%s %s: %s %s: %s", u.client, request["op"], told.Result, told.Status, told.Message)
	return told
}

func (u *user) startDriver() {
	settings, err := json.Marshal(fields{
		"nodes": []string{u.gateway.url}, "outbox": u.box, "keyFile": u.keyFile(), "address": u.account(),
		"timeoutMs": process.Patience.Milliseconds(),
	})
	must(u.t, err)

	cmd := process.Command(u.ctx, append(slices.Clone(u.client.command), string(settings))...)
	cmd.Env = append(cmd.Env, patientWithNodes)
	cmd.Stderr = u.t.Output()
	u.requests, err = cmd.StdinPipe()
	must(u.t, err)
	output, err := cmd.StdoutPipe()
	must(u.t, err)
	must(u.t, cmd.Start())
	u.answers = json.NewDecoder(output)
	u.t.Cleanup(func() { _ = cmd.Wait() }) // the test's context has killed it
}
