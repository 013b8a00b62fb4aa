package e2e

import (
	"context"
	"errors"
	"fmt"
	"net/http"
	"os"
	"path/filepath"
	"regexp"
	"slices"
	"strconv"
	"strings"
	"testing"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/recovery"
)

// companyDrill takes the company of the sample through docs/backup.md, while its payers pay.
type companyDrill struct {
	t       *testing.T
	outside *drill
	company *company // in the same namespace before and after the disaster
	payers  *payers  // have the token of the client payroll

	apiToken, deskToken string // as they were before the disaster
}

// The company rehearses beside its running network, and then loses that network while the bucket is behind. The test
// is not parallel, because the operator watches only its namespaces.
func TestTheCompanyRehearsesAndComesBackAfterADisaster(t *testing.T) {
	onlyInFull(t)
	needsCluster(t)
	e, err := prepare()
	must(t, err)
	t.Cleanup(func() { must(t, e.install()) })

	d := e.beginDrill(t, nil)
	c := d.company
	must(t, e.installFor(c.namespace, repository+"/charts/posnet", e.image, "--set", canary))
	d.rejectRequest()
	d.save()
	changes := d.outdateSavedFile()
	d.outside.finished("saving the network")

	d.rehearse(changes)
	d.save()
	d.outside.finished("the rehearsal")

	seen := d.loseNamespace()
	d.outside.finished("the disaster")

	firstLost := d.restore(seen)
	d.oldTokensWork()
	d.hasRecord(c.network)
	d.outside.finished("the restore")

	d.save()
	names := d.payers.repeatAll(c.network)
	d.undoLostEntries(firstLost)
	c.hasBooksOf(names) // the receiver still has the signing secret of the lost network
	c.isCurrent()
	d.outside.verifies(c.network, fmt.Sprint("--recovery=recovery.json --min-height=", d.payers.highest()))
	d.outside.finished("repeating all payments, and checking the books and the backup")
}

// beginDrill adds lines to the spec of the sample. The edits are those of [env.applyCompany].
func (e *env) beginDrill(t *testing.T, spec []string, edits ...string) *companyDrill {
	spec = append(spec, "networkPolicy: {egress: {}}") // kind enforces it, as TestTwoNetworksDoNotMeet shows for ingress
	edits = append(edits,
		"assets: [POS]", `assets: ["*"]`, // the payers also pay an issued asset
		`balance: "100"`, `balance: "1000"`,
		"private: true", "private: true\n  "+strings.Join(spec, "\n  "))
	c := e.applyCompany(t, edits...)
	d := &companyDrill{
		t: t, company: c, outside: &drill{env: e, t: t, bucket: c.bucket, dir: c.dir, since: time.Now()},
		apiToken: c.firstToken("company-api-token"), deskToken: c.firstToken("company-desk-finance"),
	}
	must(t, os.WriteFile(filepath.Join(c.dir, "genesis-hash"), []byte(c.get().Status.GenesisHash), 0o600))

	d.payers = c.startPayers(companyPayer, c.clientToken("payroll"), c.trust())
	c.payee = d.payers.payee
	d.payers.awaitMore(9)
	d.backupIsCurrent()
	return d
}

// manual returns the scripts of a section of docs/backup.md, with the names of the company.
func (d *companyDrill) manual(heading string) []string {
	return d.adapted(scripts(d.t, "backup.md", heading))
}

// watchSteps returns the scripts for an operator with watchNamespaces.
func (d *companyDrill) watchSteps() (beforeRehearsal, afterRehearsal, forRestore string) {
	steps := d.adapted(scripts(d.t, "backup.md", "### With watchNamespaces"))
	return steps[0], steps[1], steps[2]
}

func (d *companyDrill) adapted(all []string) []string {
	chart, err := filepath.Abs(repository + "/charts/posnet")
	must(d.t, err)
	replacer := strings.NewReplacer("web", "company", "shop", d.company.namespace,
		"helm ", `"$POSNET_E2E_HELM" `, "charts/posnet", strconv.Quote(chart))
	for i, script := range all {
		all[i] = replacer.Replace(script)
	}
	return all
}

// types runs a script with the credentials of the bucket. It must print some texts.
func (d *companyDrill) types(script string, prints ...string) {
	d.t.Helper()
	out := d.outside.types(d.company.network, script)
	for _, text := range prints {
		if !strings.Contains(out, text) {
			d.t.Errorf("that output lacks %q", text)
		}
	}
}

// rejectRequest leaves a record that the chain does not have, and waits until the bucket has it.
func (d *companyDrill) rejectRequest() {
	c := d.company
	desk := c.deskClient("finance", "")
	desk.run("a clerk enters a payment, and rejects it", fmt.Sprintf(`post() { curl -fsS -o /dev/null -u "any:$POSNET_DESK_TOKEN" "$@"; }
page=$(post -w '%%{redirect_url}' -d 'name=invoice-7&amount=1&asset=POS&account=%s&to=%s' %s/pay)
post -d reason=twice "${page%%%%[?]*}/reject"`, chain.Address(companyAccount.Public()), c.payee, desk.url))

	eventually(d.t, "the bucket has the record", func(ctx context.Context) error {
		objects, err := c.bucket.objects(ctx)
		if err == nil && !strings.Contains(strings.Join(objects, " "), "/desks/finance/") {
			err = errors.New("it has none")
		}
		return err
	})
}

func (d *companyDrill) hasRecord(n *network) {
	desk, err := deskapi.NewClient(n.deskClient("finance", "").url, n.firstToken("company-desk-finance"))
	must(d.t, err)
	eventually(d.t, "the desk has its record", func(ctx context.Context) error {
		page, err := desk.WithoutProxy().Records(ctx, "")
		if err == nil && (len(page.Files) != 1 || !strings.Contains(string(page.Files[0]), "invoice-7")) {
			err = fmt.Errorf("it has %q", page.Files)
		}
		return err
	})
}

func (d *companyDrill) save() {
	d.types(d.manual("## Save the network")[0])
	status := d.outside.types(d.company.network, "kubectl posnet status company")
	if !strings.Contains(status, "saved at") || strings.Contains(status, "out of date") {
		d.t.Error("the status does not show a current saved file")
	}
}

// outdateSavedFile changes the spec and a Secret, and returns the names of both changes. Neither restarts a validator.
func (d *companyDrill) outdateSavedFile() (changes string) {
	d.types(`kubectl patch posnet company --type json -p '[{"op":"add","path":"/spec/api/clients/0/overlapSeconds","value":77}]'`)
	d.types(`kubectl patch secret company-database -p '{"stringData":{"note":"added after the save"}}'`)

	changes = "spec.api.clients, Secret company-database"
	d.types("kubectl posnet status company", "out of date", changes, "kubectl posnet save company")
	return changes
}

// hasPodSecurity checks the label that every namespace of these tests has when it is saved.
func (d *companyDrill) hasPodSecurity(namespace string) {
	d.types("kubectl get namespace --show-labels "+namespace, "pod-security.kubernetes.io/enforce=restricted")
}

// backupIsCurrent waits until the backup verifies up to the last payment, without a recovery.
func (d *companyDrill) backupIsCurrent() {
	d.outside.verifies(d.company.network, fmt.Sprint("--min-height=", d.payers.highest()))
	d.company.condition(v1alpha1.ConditionBackedUp, metav1.ConditionTrue)
}

// withSkip spares a test most of the manual's empty blocks.
func withSkip(script string, blocks uint64) string {
	return regexp.MustCompile(`--skip \d+`).ReplaceAllString(script, fmt.Sprint("--skip ", blocks))
}

// rehearse pays in a copy of the network, and checks that nothing of that copy has reached the outside.
func (d *companyDrill) rehearse(changes string) {
	t, c := d.t, d.company
	copied := c.within(t)
	copied.namespace += "-rehearsal"
	t.Cleanup(func() {
		if t.Failed() {
			describeNamespace(t, copied.namespace)
		}
		_ = c.api.Delete(context.Background(), &corev1.Namespace{Name: copied.namespace})
	})

	steps := d.manual("## Rehearse")
	watch, unwatch, _ := d.watchSteps()
	d.types(watch)
	first, rest, _ := strings.Cut(steps[0], "\n")
	d.types(first, "real chain", "the file is out of date", changes)
	for command := range strings.Lines(rest) {
		d.types(withSkip(command, 10), "real chain") // each warns of payments
	}
	d.hasPodSecurity(copied.namespace)
	d.types("kubectl get pods -l posnet.dev/rehearsal -n "+copied.namespace, "company-0", "company-desk-finance")
	if restore := copied.get().Status.Restore; restore == nil || !restore.Rehearsal || restore.Hold != "" {
		t.Fatalf("status.restore is %+v, want an open rehearsal", restore)
	}
	copied.token = copied.clientToken("payroll")
	if copied.token == d.payers.token {
		t.Error("the rehearsal has the token of the real client")
	}

	node, stranger := copied.node(0), chain.Address(keys.FromSeed([32]byte{8}).Public())
	eventually(t, "the rehearsal pays", func(ctx context.Context) error {
		_, err := pay(ctx, node, companyPayer, stranger, 1)
		return err
	})
	if names := copied.deployments(); !slices.Equal(names, []string{"company-desk-finance"}) {
		t.Errorf("the rehearsal has the Deployments %q, want only the desk", names)
	}
	d.hasRecord(copied)
	d.types(unwatch)
	d.types(steps[1] + " --wait=false")
	copied.deleteNamespace()

	d.payers.awaitMore(9)
	d.backupIsCurrent()
	d.booksAreCurrent()
	d.hasNoTraceOfRehearsal(stranger)
}

func (n *network) deployments() (names []string) {
	n.t.Helper()
	var all appsv1.DeploymentList
	must(n.t, n.api.List(n.t.Context(), &all, client.InNamespace(n.namespace)))
	for _, deployment := range all.Items {
		names = append(names, deployment.Name)
	}
	return names
}

// hasNoTraceOfRehearsal looks in the bucket, the database and the receiver. Only the rehearsal has paid stranger.
func (d *companyDrill) hasNoTraceOfRehearsal(stranger chain.Address) {
	t, c := d.t, d.company
	list, err := recovery.ReadFile(filepath.Join(c.dir, "rehearsal.json"))
	must(t, err)
	objects, err := c.bucket.objects(t.Context())
	must(t, err)
	for _, name := range objects {
		if strings.Contains(name, list.Fingerprint().String()) || strings.Contains(name, "/recoveries/") {
			t.Errorf("the bucket has %s", name)
		}
	}

	paid := d.number(fmt.Sprintf(`SELECT count(*) FROM posnet.entries WHERE account = '%s'`, stranger))
	if lost := d.number(`SELECT count(*) FROM posnet.lost_entries`); paid > 0 || lost > 0 {
		t.Errorf("the database has %d rows of the rehearsal, and %d lost ones", paid, lost)
	}

	entries, _ := c.receiver.received()
	for id, entry := range entries {
		if entry.Account == stranger {
			t.Errorf("the receiver has the entry %s of the rehearsal", id)
		}
	}
}

// number returns the one value of a query.
func (d *companyDrill) number(query string) uint64 {
	d.t.Helper()
	value, err := strconv.ParseUint(d.company.db.Must(d.t, query)[0], 10, 64)
	must(d.t, err)
	return value
}

// delivered returns the last blocks of which the database and the receiver know.
func (d *companyDrill) delivered() (exported, posted uint64) {
	entries, _ := d.company.receiver.received()
	for _, entry := range entries {
		posted = max(posted, entry.Height)
	}
	return d.number(`SELECT height FROM posnet.export`), posted
}

// booksAreCurrent waits until the database and the receiver have reached the last payment.
func (d *companyDrill) booksAreCurrent() {
	last := d.payers.highest()
	eventually(d.t, "the books have the last payment", func(context.Context) error {
		if exported, posted := d.delivered(); min(exported, posted) < last {
			return fmt.Errorf("of %d blocks, %d are exported and %d posted", last, exported, posted)
		}
		return nil
	})
}

// loseNamespace deletes the network when the books have payments that the bucket lacks. It returns the highest block
// that was seen outside.
func (d *companyDrill) loseNamespace() (seen uint64) {
	d.outside.stopWriter(d.company.network)
	d.payers.awaitMore(9)
	d.booksAreCurrent()

	d.company.deleteNamespace()
	d.payers.stop()
	exported, posted := d.delivered()
	return max(d.payers.highest(), exported, posted)
}

// restore runs the commands of the manual, and returns the first lost height.
func (d *companyDrill) restore(seen uint64) (firstLost uint64) {
	t, c := d.t, d.company
	steps := d.manual("## Restore")
	commands := strings.Split(strings.Join(steps, "\n"), "\n")
	if len(commands) != 4 || !strings.Contains(commands[0], "upgrade --install") {
		t.Fatalf("the restore has the commands %q, want four, the first of which installs the operator", commands)
	}
	restore, plan, open := commands[1], commands[2], commands[3]
	_, _, install := d.watchSteps()
	if !strings.Contains(install, commands[0]) {
		t.Errorf("the steps for watchNamespaces lack %q", commands[0])
	}
	d.types(install)
	d.types("kubectl get deployment -o yaml -n "+system+" "+operator, "--watch-namespaces="+c.namespace)

	const fileDate, blockDate = "saved at 2", "made at 2" // the first digit of a year
	d.types(restore, fileDate, blockDate, "kubectl posnet recovery plan company --accept-loss --replace-all --skip 61000 ")
	d.hasPodSecurity(c.namespace)
	status := c.get().Status
	restored := uint64(status.Height)
	if restored >= d.payers.highest() {
		t.Fatalf("the backup has block %d, so no payment is lost", restored)
	}
	if status.Restore == nil || status.Restore.Hold != v1alpha1.HoldUntilRecovered {
		t.Errorf("before the recovery, status.restore is %+v", status.Restore)
	}
	c.hasNoPodsOf("export-books", "webhook-erp", "desk-finance")

	d.types(withSkip(plan, seen-restored+10), fileDate, blockDate, "kubectl posnet open company")
	eventually(t, "the export continues before the network is opened", func(context.Context) error {
		if d.number(`SELECT count(*) FROM posnet.lost_entries WHERE kind = 'received'`) == 0 {
			return errors.New("it has no lost receipt")
		}
		return nil
	})
	d.clientsAreHeld()

	d.types(open, "kubectl posnet save company")
	c.gone(&corev1.Secret{}, "company-restore")
	return restored + 1
}

func (c *company) hasNoPodsOf(companions ...string) {
	c.t.Helper()
	for _, name := range companions {
		if pods := c.podsOf("company-" + name + "-*"); len(pods) > 0 {
			c.t.Errorf("%s must wait, and has the pods %q", name, pods)
		}
	}
}

func (d *companyDrill) clientsAreHeld() {
	t, c := d.t, d.company
	for _, kind := range []string{v1alpha1.ConditionClientsReady, v1alpha1.ConditionDesksReady} {
		if found := c.condition(kind, metav1.ConditionUnknown); found.Reason != v1alpha1.ReasonHeld {
			t.Errorf("before the network is opened, %s is %+v", kind, found)
		}
	}
	c.hasNoPodsOf("desk-finance")

	for holder, token := range map[string]string{"the client": d.payers.token, "the API": d.apiToken} {
		for ordinal := range companyPods {
			eventually(t, "the node answers", func(ctx context.Context) error {
				response, err := c.askNode(ctx, ordinal, token, d.payers.trust)
				if err == nil && response.StatusCode != http.StatusUnauthorized {
					t.Errorf("before the network is opened, pod %d answers the token of %s with %s", ordinal, holder, response.Status)
				}
				return err
			})
		}
	}
}

func (d *companyDrill) oldTokensWork() {
	t, c := d.t, d.company
	if c.clientToken("payroll") != d.payers.token {
		t.Error("the Secret of the client has a new token")
	}
	accepts := func(r *http.Response) bool { return r.StatusCode == http.StatusOK }
	c.everyNode("accepts the old token of the client", d.payers.token, accepts)
	c.everyNode("accepts the old token of the API", d.apiToken, accepts)

	desk := c.serviceAddress("company-desk-finance", 8060)
	eventually(t, "the desk accepts its old token", func(ctx context.Context) error {
		_, err := run(ctx, "env", "POSNET_DESKS=http://"+desk, "POSNET_DESK_TOKEN="+d.deskToken,
			"NO_PROXY="+desk, "XDG_STATE_HOME="+c.dir, c.posnet, "tx", "waiting")
		return err
	})
}

// undoLostEntries does what the owner of a receiver must do when its webhook has stopped at a loss.
func (d *companyDrill) undoLostEntries(firstLost uint64) {
	c := d.company
	c.status("has a webhook that has stopped at the loss", func(s *v1alpha1.PoSNetworkStatus) bool {
		return strings.Contains(s.Webhooks[0].Message, fmt.Sprint("the first lost height is ", firstLost))
	})
	if c.receiver.undo(firstLost) == 0 {
		d.t.Error("the receiver has had no lost entry")
	}
	c.edit(func(o *v1alpha1.PoSNetwork) { o.Spec.Webhooks[0].Undone = int64(firstLost) })
}
