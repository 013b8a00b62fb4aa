package plugin

import (
	"encoding/base64"
	"encoding/json"
	"fmt"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	"filippo.io/age"

	"github.com/posnet/posnet/hack/testing/archivetest"
	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/internal/saved"
)

// companyGenesis is that of the recovery records of [planned].
const companyGenesis = "0100000000000000000000000000000000000000000000000000000000000000"

// company is a network like that of config/samples/company.yaml, in the namespace shop. Each of its secrets begins with
// "SECRET".
type company struct {
	*fakeAPI
	network   *saved.Object
	key, file string // paths
}

func newCompany(t *testing.T) *company {
	dir, identity := t.TempDir(), archivetest.Identity(t, "backup")
	c := &company{fakeAPI: newFakeAPI(t), key: filepath.Join(dir, "backup.key"), file: filepath.Join(dir, "web.age")}
	require.NoError(t, os.WriteFile(c.key, []byte(identity.String()), 0o600))

	c.add("", `{"kind":"Namespace","metadata":{"name":"shop"}}`)
	c.network = c.add("shop", `{"apiVersion":"posnet.dev/v1alpha1","kind":"PoSNetwork",
		"metadata":{"name":"web","uid":"old","annotations":{"posnet.dev/open":"earlier","team":"payments"}},
		"spec":{"private":true,"validators":{"replicas":2},"api":{"tlsSecret":"tls","clients":[{"name":"payroll"}]},
			"backup":{"url":"s3://books/web","region":"eu","credentialsSecret":"bucket","recipients":["`+identity.Recipient().String()+`"]},
			"exports":[{"name":"books","databaseSecret":"database","serviceAccountName":"exporter"}],"webhooks":[{"name":"erp"}],
			"desks":[{"name":"finance","addressBookConfigMap":"book"}],"restore":{"identitySecret":"earlier-key"}},
		"status":{"genesisHash":"`+companyGenesis+`","highestBlock":{"height":50,"hash":"ab12"},
			"conditions":[{"type":"Available","status":"True"}]}}`)

	c.addSecret("shop", "tls", "tls.key", "SECRET tls")
	c.addSecret("shop", "bucket", "AWS_ACCESS_KEY_ID", "writer", "AWS_SECRET_ACCESS_KEY", "SECRET writer")
	c.addSecret("shop", "earlier-key", "identity", "SECRET identity")
	c.addSecret("shop", "unrelated", "password", "SECRET unrelated")
	c.addSecret("shop", "database", "uri", "SECRET uri").Metadata.Annotations[lastApplied] = "SECRET uri"
	for name, key := range map[string]string{
		"treasury": "account.pem", "api-token": "token", "issued-tokens": "tokens.json", "client-payroll": "token",
		"webhook-erp": "secret", "desk-finance": "token", "desk-removed": "token", "ceremony": "secret",
	} {
		o := c.addSecret("shop", "web-"+name, key, "SECRET "+name)
		o.Metadata.Labels = map[string]string{"posnet.dev/network": "web", "app.kubernetes.io/component": name}
		o.Metadata.Annotations["posnet.dev/network-uid"] = "old"
		o.Metadata.OwnerReferences = []saved.Fields{{"kind": "PoSNetwork", "uid": "old", "controller": true}}
	}

	c.add("shop", `{"kind":"ConfigMap","metadata":{"name":"book"},"data":{"book.csv":"name,address"}}`)
	c.add("shop", `{"kind":"ConfigMap","metadata":{"name":"web-genesis","annotations":{"posnet.dev/genesis-hash":"`+companyGenesis+`"}}}`)
	c.add("shop", `{"kind":"PersistentVolumeClaim","metadata":{"name":"data-web-0","labels":{"posnet.dev/network":"web"},
		"annotations":{"pv.kubernetes.io/bind-completed":"yes"}},"spec":{"volumeName":"pv-0"}}`)
	return c
}

const lastApplied = "kubectl.kubernetes.io/last-applied-configuration"

// save checks that the marker is the only write, and leaves that out of c.writes.
func (c *company) save() string {
	c.t.Helper()
	before := len(c.writes)
	out := c.must("save", "-n", "shop", "--out", c.file, "--identity", c.key)
	wantJSON(c.t, c.writes[before:], `["patch shop/posnetwork/web"]`)
	c.writes = c.writes[:before]
	return out
}

// must runs a command that has to succeed, and to show no secret.
func (c *company) must(args ...string) string {
	c.t.Helper()
	out := clitest.Must(c.t, c.plugin(), args...)

	shown := out + strings.Join(c.arguments, " ")
	for _, o := range c.objects {
		if o.Metadata.UID == "new" {
			annotations, _ := json.Marshal(o.Metadata.Annotations)
			shown += string(annotations)
		}
	}
	if strings.Contains(shown, "SECRET") || strings.Contains(shown, base64.StdEncoding.EncodeToString([]byte("SECRET"))) {
		c.t.Errorf("a secret is in the output, an argument or an annotation: %s", shown)
	}
	return out
}

func (c *company) read() *saved.File {
	c.t.Helper()
	f, err := saved.ReadFile(c.file, []age.Identity{archivetest.Identity(c.t, "backup")})
	require.NoError(c.t, err)
	return f
}

func TestSaveKeepsWhatIsGeneratedOrNamedAndNothingElse(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	clitest.Shows(t, c.save(), "Secret web-webhook-erp", "requests that wait at desks", "ServiceAccount exporter", "save again",
		"kubectl posnet restore "+c.file+" --identity "+c.key+" --rehearsal --namespace=shop-rehearsal\n")

	f := c.read()
	var names []string
	for _, o := range f.Objects {
		names = append(names, o.Metadata.Name)
	}
	want := strings.Fields("bucket database tls web-api-token web-client-payroll web-desk-finance web-desk-removed " +
		"web-issued-tokens web-treasury web-webhook-erp data-web-0 book web-genesis")
	if !slices.Equal(names, want) || f.GenesisHash.String() != companyGenesis || f.Block.Height != 50 || len(c.writes) > 0 {
		t.Errorf("saved %q of genesis %s at block %d, and wrote %q", names, f.GenesisHash, f.Block.Height, c.writes)
	}
}

func TestSaveWarnsOfWhatIsMissing(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	delete(c.objects, "shop/secret/database")
	clitest.Shows(t, c.save(), "Secret database does not exist")
}

func TestSaveRefusesWhatWouldMakeAWrongFile(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	save := []string{"save", "-n", "shop", "--out", c.file}
	clitest.Refused(t, c.plugin(), "say who may read it", save...) // although spec.backup has recipients

	save = append(save, "--recipient", archivetest.Identity(t, "backup").Recipient().String())
	c.must(save...)
	c.network.Status.GenesisHash = strings.Repeat("2", 64)
	clitest.Refused(t, c.plugin(), "belongs to another chain", save...)
	c.network.Status.GenesisHash = ""
	clitest.Refused(t, c.plugin(), "has no genesis yet", save...)
	c.network.Status.GenesisHash, c.network.Status.Restore.Rehearsal = companyGenesis, true
	clitest.Refused(t, c.plugin(), "is a rehearsal", save...)
}

func TestANewKeyOfTheTreasuryIsSavedAndRestoredAndTheEarlierOneIsKept(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	c.network.Status.Treasury = treasuryAddress().String()
	c.save()
	c.addSecret("shop", "web-treasury", "account.pem", "SECRET second")
	c.objects["shop/secret/web-treasury"].Immutable = true
	c.refuses("may have a newer key", "restore", c.file, "--identity", c.key, "--only", "web-treasury", "--replace")

	c.network.Status.Treasury = newAddress(9).String()
	c.refuses("is not as it was saved", "save", "-n", "shop", "--out", c.file, "--identity", c.key)
	c.network.Status.Treasury = treasuryAddress().String()
	clitest.Shows(t, c.save(), "the earlier file is kept as "+c.file+".earlier-")

	c.lose().restore() // which saves again
	c.wantSecret("web-treasury", "account.pem", "SECRET second")
	kept, err := filepath.Glob(c.file + ".earlier-*")
	if err != nil || len(kept) != 1 {
		t.Fatalf("the earlier files are %q, want one: %v", kept, err)
	}
	delete(c.objects, "shop/secret/web-treasury")
	c.must("restore", kept[0], "--identity", c.key, "--only", "web-treasury")
	c.wantSecret("web-treasury", "account.pem", "SECRET treasury")
}

func TestSaveSaysThatARehearsalNeedsACopyOfTheBackupVolume(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	if out := c.save(); strings.Contains(out, "first copy") {
		t.Errorf("a bucket needs no copy:\n%s", out)
	}

	c.network.Spec["backup"] = map[string]any{"claimName": "web-backups"}
	clitest.Shows(t, c.save(), "first copy the volume web-backups")
}

func TestAFileHasTheClaimsThatTheUserHasMade(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	c.objects["shop/persistentvolumeclaim/data-web-0"].Metadata.Labels = nil
	require.NoError(t, json.Unmarshal([]byte(`{"validators":[{"ordinal":0}]}`), &c.network.Status))
	c.save()

	isClaim := func(o *saved.Object) bool { return o.Metadata.Name == "data-web-0" && len(o.Metadata.Labels) == 0 }
	if !slices.ContainsFunc(c.read().Objects, isClaim) {
		t.Error("the file lacks data-web-0, or has labelled it")
	}
}

// kubectl makes a request for each name, one after the other.
func TestNoCallOfKubectlAsksForEachObjectOfALargeNetwork(t *testing.T) {
	t.Parallel()
	const clients = 40
	c := newCompany(t)
	var declared []any
	for i := range clients {
		name := fmt.Sprint("shop", i)
		declared = append(declared, map[string]any{"name": name})
		c.addSecret("shop", "web-client-"+name, "token", "SECRET").Metadata.Labels["posnet.dev/network"] = "web"
	}
	c.network.Spec["api"].(map[string]any)["clients"] = declared
	var byName, longest int
	c.fail = func(line string) error {
		if strings.HasPrefix(line, "get") {
			byName += strings.Count(line, "/web-client-")
			longest = max(longest, strings.Count(line, "/"))
		}
		return nil
	}

	c.save()
	c.must("status", "-n", "shop")
	if byName > 0 {
		t.Errorf("save and status ask for %d labelled Secrets by name", byName)
	}

	c.operator = restoresAtOnce
	c.restore("--rehearsal")
	if byName != clients || longest > clients/2 {
		t.Errorf("restore asks for %d of the clients' Secrets, and for %d objects in one call", byName, longest)
	}
}
