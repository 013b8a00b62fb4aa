//go:build unix

package conformance

import (
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"net/http"
	"os"
	"os/exec"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/node/chain"
)

const deskToken = "token-of-the-suite"

// Random histories take the desk's path only now and then.
func TestADeskThatIsKilledPaysEachRowOnce(t *testing.T) {
	t.Parallel()
	for _, c := range clients {
		if !c.isCommandLine() {
			continue
		}

		j := newJourney(newScene(t, c), 0)
		j.wages = j.scene.wages(chain.MaxParts + 1)
		for _, s := range []*step{{deal: j.wages, interruption: afterSubmission}, {deal: j.wages}, {deal: j.wages.corrected()}} {
			s.path, s.program, s.machine = atDesk, c, &machine{kind: "new"}
			j.take(s)
		}
		j.audit()
		j.auditJourney()
	}
}

// desk is the `posnet desk` of a journey. It keeps its directory and its port, and runs only during a step.
type desk struct {
	command []string
	url     string

	process *exec.Cmd
	ctx     context.Context // ends when the process is killed
	kill    context.CancelFunc
}

func (j *journey) newDesk(program *client) *desk {
	tokens := filepath.Join(j.dir, "desk-tokens")
	j.must(os.WriteFile(tokens, []byte(deskToken), 0o600))
	address := process.Loopback(process.Ports(j.t, 1))
	return &desk{url: "http://" + address, command: slices.Concat(program.command, []string{
		"desk", "--listen", address, "--node", j.front.url, "--timeout", patience.String(),
		"--data-dir", filepath.Join(j.dir, "desk"), "--token-file", tokens, "--accounts", addressOf(j.payer).String(),
	})}
}

// start returns when the desk serves.
func (d *desk) start() error {
	d.ctx, d.kill = context.WithCancel(context.Background())
	d.process = process.Command(d.ctx, d.command...)
	d.process.Env = append(d.process.Env, patientWithNodes())
	if err := d.process.Start(); err != nil {
		return err
	}
	return poll(func() error { return d.get("/api/requests", new(struct{})) })
}

func (d *desk) stop() {
	d.kill()
	_ = d.process.Wait() // it was killed
}

func (d *desk) restart() error {
	d.stop()
	return d.start()
}

func (d *desk) get(path string, into any) error {
	req, _ := http.NewRequest(http.MethodGet, d.url+path, nil)
	req.Header.Set("Authorization", "Bearer "+deskToken)
	req.Close = true
	res, err := nodeHTTP.Do(req)
	if err != nil {
		return err
	}
	defer res.Body.Close()

	if res.StatusCode != http.StatusOK {
		return fmt.Errorf("the desk answers %s with %s", path, res.Status)
	}
	return json.NewDecoder(res.Body).Decode(into)
}

// callDesk has a caller approve a payroll at the desk, and waits until the desk has sent it. An interruption kills the
// desk, which must finish after its restart.
func (j *journey) callDesk(c *caller, s *step) *call {
	if j.desk == nil {
		j.desk = j.newDesk(s.program)
	}
	d := j.desk
	defer d.stop()
	j.must(d.start())

	defer j.heal()
	kill := d.kill
	killDesk := func(*request) *answer {
		kill()
		return nil
	}
	switch s.interruption {
	case beforeSubmission:
		j.front.become(on(first(1, submissions), lost(reset, killDesk), j.honest))
	case afterSubmission:
		j.front.become(on(first(1, submissions), lost(j.honest, killDesk), j.honest))
	}

	c.env = append(c.env, "POSNET_DESKS="+d.url, "POSNET_DESK_TOKEN="+deskToken)
	return j.finish(c.start(s.String(), nil, func() report { return c.payAtDesk(d, s.deal) }))
}

// shownRequest is the output of the command line about a request.
type shownRequest struct {
	Link, Status string
	Deals        []struct{ ID, UsedBy string }
}

// payAtDesk reports a payroll as paid if the desk says so, with the ID of its first deal.
func (c *caller) payAtDesk(d *desk, wages deal) report {
	path, err := c.scene.writePayroll(wages.parts)
	if err != nil {
		return report{Result: crashed, Message: err.Error()}
	}
	propose := func() output { return c.runTx(append(payrollArgs(path, wages.name, wages.parts), "--desk", d.url)...) }

	out := propose()
	earlier := parseRequest(out).Status == "final"
	if out.exit == exitUnknown && d.ctx.Err() != nil { // the desk was killed before it had answered
		if err := d.restart(); err != nil {
			return report{Result: crashed, Message: err.Error()}
		}
		out = propose()
	}

	if shown := parseRequest(out); out.exit == 0 && shown.Status != "final" {
		if err := d.awaitFinal(shown.Link); err != nil {
			return report{Result: unknown, Message: err.Error()}
		}
		out = c.run("tx", "show", shown.Link, "--outbox", c.Outbox)
	}

	r := out.report(paid, refused)
	r.Earlier = &earlier
	r.TxID = ""
	if deals := parseRequest(out).Deals; len(deals) > 0 {
		r.TxID = cmp.Or(deals[0].UsedBy, deals[0].ID)
	}
	return r
}

func parseRequest(out output) (shown shownRequest) {
	_ = json.Unmarshal([]byte(out.stdout), &shown) // the exit code decides
	return shown
}

// awaitFinal starts the desk again if it is killed meanwhile.
func (d *desk) awaitFinal(link string) error {
	return poll(func() error {
		if d.ctx.Err() != nil {
			if err := d.restart(); err != nil {
				return err
			}
		}

		var item struct{ Status, Refusal string }
		if err := d.get("/api"+strings.TrimPrefix(link, d.url), &item); err != nil {
			return err
		}
		if item.Status != "final" {
			return fmt.Errorf("the request is %s at the desk: %s", item.Status, item.Refusal)
		}
		return nil
	})
}
