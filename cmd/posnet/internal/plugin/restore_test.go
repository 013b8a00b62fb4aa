package plugin

import (
	"crypto/ed25519"
	"crypto/rand"
	"crypto/x509"
	"encoding/json"
	"encoding/pem"
	"errors"
	"maps"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"
	"testing/synctest"
	"time"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/internal/saved"
)

// setReady gives a network a current status with this condition Ready.
func setReady(n *saved.Object, reason, message string) {
	n.Status.ObservedGeneration = n.Metadata.Generation
	n.Status.Conditions = []saved.Condition{{Type: "Ready", Status: "False", Reason: reason, Message: message}}
}

// restoresAtOnce is an operator that restores block 40 as soon as the spec asks for it.
func restoresAtOnce(n *saved.Object) {
	if restore, asked := n.Spec["restore"].(map[string]any); asked && n.Status.ObservedGeneration < n.Metadata.Generation {
		setReady(n, "Restored", "")
		n.Status.GenesisHash, n.Status.Height = companyGenesis, 40
		n.Status.Restore.Hold, n.Status.Restore.Rehearsal = "UntilRecovered", restore["rehearsal"] == true
	}
	n.Status.ObservedGeneration = n.Metadata.Generation
	if n.Status.Restore.Hold == "UntilOpened" && n.Metadata.Annotations["posnet.dev/open"] == "f1" {
		n.Status.Restore.Hold = ""
	}
}

// lose saves the network, and empties the cluster.
func (c *company) lose() *company {
	c.save()
	clear(c.objects)
	c.operator = restoresAtOnce
	return c
}

func (c *company) restoreArgs(more ...string) []string {
	return append([]string{"restore", c.file, "--identity", c.key, "--credentials", "saved"}, more...)
}

func (c *company) restore(more ...string) string {
	c.t.Helper()
	return c.must(c.restoreArgs(more...)...)
}

// refuses checks that a command fails before it changes anything.
func (c *company) refuses(says string, args ...string) {
	c.t.Helper()
	c.writes = nil
	clitest.Refused(c.t, c.plugin(), says, args...)
	if len(c.writes) > 0 {
		c.t.Errorf("the refused command has done %q", c.writes)
	}
}

func (c *company) restored() *saved.Object { return c.objects["shop/posnetwork/web"] }

// finishRecovery makes the restored chain fit.
func (c *company) finishRecovery() {
	status := &c.restored().Status
	status.Conditions = []saved.Condition{{Type: "Available", Status: "True"}, {Type: "DesksReady", Status: "True"}}
	status.Restore.Hold, status.Restore.Fingerprint = "UntilOpened", "f1"
}

func (c *company) wantSecret(name, key, want string) {
	c.t.Helper()
	if got := c.secret("shop", name, key); got != want {
		c.t.Errorf("%s of Secret %s is %q, want %q", key, name, got, want)
	}
}

func (c *company) wantClosed(tokenSecret string) {
	c.t.Helper()
	if token := c.secret("shop", tokenSecret, "token"); token == "" || strings.Contains(token, "SECRET") {
		c.t.Errorf("the API takes the token %q before the network is opened", token)
	}
}

func (c *company) wantObjects(namespace, want string) {
	c.t.Helper()
	var got []string
	for _, key := range slices.Sorted(maps.Keys(c.objects)) {
		if strings.HasPrefix(key, namespace+"/") {
			got = append(got, c.objects[key].Metadata.Name)
		}
	}
	if strings.Join(got, " ") != want {
		c.t.Errorf("%s has %q, want %q", namespace, got, want)
	}
}

func TestARestoreDropsAnEmptyTokenSecretWhichTheAPIServerWouldRefuse(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	c.network.Spec["api"].(map[string]any)["tokenSecret"] = ""
	c.lose().restore()
	if name, exists := c.restored().Spec["api"].(map[string]any)["tokenSecret"]; exists {
		t.Errorf("the restored network has the tokenSecret %q", name)
	}
}

func wantJSON(t *testing.T, value any, want string) {
	t.Helper()
	if got, _ := json.Marshal(value); string(got) != want {
		t.Errorf("got %s, want %s", got, want)
	}
}

func TestRestoreAndOpenBringTheCompanyBackAndAreSafeToRepeat(t *testing.T) {
	t.Parallel()
	c := newCompany(t).lose()
	clitest.Shows(t, c.restore("--since", "latest"), "the saved Secret bucket", "needs ServiceAccount exporter",
		"kubectl posnet recovery plan web --accept-loss --replace-all --skip 61000 --adopt --namespace=shop")
	c.wantObjects("shop", "book web bucket database tls web-api-token web-desk-finance web-desk-removed web-issued-tokens "+
		"web-restore web-treasury web-webhook-erp")
	wantJSON(t, c.restored().Spec["restore"], `{"credentialsSecret":"web-restore","genesisHash":"`+companyGenesis+
		`","identitySecret":"web-restore","region":"eu","since":"latest","url":"s3://books/web"}`)
	wantJSON(t, c.restored().Metadata.Annotations, `{"team":"payments"}`)
	wantJSON(t, c.objects["shop/secret/web-issued-tokens"].Metadata.Labels["posnet.dev/network"], `"web"`)
	if last := c.writes[len(c.writes)-1]; last != "create shop/posnetwork/web" {
		t.Errorf("%s follows the PoSNetwork", last)
	}
	c.wantClosed("web-api-token")

	c.writes = nil
	c.restore("--since", "latest")
	c.finishRecovery()
	clitest.Shows(t, c.restore(), "kubectl posnet open web")
	c.save()
	if len(c.writes) > 0 {
		t.Errorf("a repetition has done %q", c.writes)
	}
	for _, o := range c.read().Objects {
		if o.Metadata.Name == "web-api-token" && o.Data["token"] != c.objects["shop/secret/web-restore"].Data["api-token"] {
			t.Error("a file that is saved before the opening has the temporary token")
		}
	}

	for range 2 {
		c.writes = nil
		clitest.Shows(t, c.must("open", "-n", "shop"), "posnet tx lost", "the webhook erp stops", "kubectl posnet save web")
		c.wantSecret("web-api-token", "token", "SECRET api-token")
		c.wantSecret("web-restore", "identity", "")
	}
	if len(c.writes) > 0 {
		t.Errorf("a repetition has done %q", c.writes)
	}
	c.refuses("does not report ChainLost", c.restoreArgs()...)
}

func TestAnInterruptionAtAnyWriteLosesNoToken(t *testing.T) {
	t.Parallel()
	for _, start := range []func(*company){func(c *company) { c.lose() }, (*company).loseVolumes, (*company).applyByGitOps} {
		for allowed, interrupted := 0, true; interrupted; allowed++ {
			c := newCompany(t)
			start(c)
			interrupted = false
			c.fail = func(line string) error {
				if interrupted || len(c.writes) != allowed || strings.HasPrefix(line, "get") {
					return nil
				}
				interrupted = true
				return errors.New("connection lost")
			}

			_, _ = clitest.Run(t, c.plugin(), c.restoreArgs()...)
			c.restore()
			c.wantClosed("web-api-token")
			c.finishRecovery()
			_, _ = clitest.Run(t, c.plugin(), "open", "-n", "shop")
			c.must("open", "-n", "shop")
			c.wantSecret("web-api-token", "token", "SECRET api-token")
			c.wantSecret("web-webhook-erp", "secret", "SECRET webhook-erp")
			c.wantSecret("web-issued-tokens", "tokens.json", "SECRET issued-tokens")
		}
	}
}

// loseVolumes saves the network, which then reports ChainLost.
func (c *company) loseVolumes() {
	c.save()
	c.network.Status.Conditions = []saved.Condition{{Type: "Degraded", Status: "True", Reason: "ChainLost"}}
	c.operator = restoresAtOnce
}

// applyByGitOps loses the cluster, and applies the spec again. The network waits without a genesis, with new secrets.
func (c *company) applyByGitOps() {
	c.lose()
	c.add("", `{"kind":"Namespace","metadata":{"name":"shop"}}`)
	c.network.Metadata.UID, c.network.Status = "by-gitops", saved.Status{}
	delete(c.network.Spec, "restore")
	c.objects["shop/posnetwork/web"] = c.network

	c.addSecret("shop", "web-api-token", "token", "generated").Metadata.Annotations["posnet.dev/network-uid"] = "by-gitops"
	c.addSecret("shop", "web-webhook-erp", "secret", "generated").Metadata.Annotations["posnet.dev/network-uid"] = "by-gitops"
	c.addSecret("shop", "web-issued-tokens", "tokens.json", "generated").Metadata.OwnerReferences = []saved.Fields{
		{"kind": "PoSNetwork", "uid": "by-gitops", "controller": true},
	}
}

func TestANetworkInTheClusterKeepsItsNewerSecrets(t *testing.T) {
	t.Parallel()
	lost := newCompany(t)
	lost.loseVolumes()
	lost.network.Status.HighestBlock.Height = 2040
	lost.addSecret("shop", "web-api-token", "token", "SECRET newer")
	lost.addSecret("shop", "web-webhook-erp", "secret", "newer").Metadata.Annotations["posnet.dev/network-uid"] = "old"
	for range 2 {
		clitest.Shows(t, lost.restore(), "web-webhook-erp differs from the saved one, and stays")
	}
	if patches := strings.Count(strings.Join(lost.writes, "\n"), "patch"); patches != 2 {
		t.Errorf("the earlier spec.restore was not removed before the new one was set: %q", lost.writes)
	}
	clitest.Shows(t, lost.restore(), "--skip 63000")
	lost.finishRecovery()
	lost.must("open", "-n", "shop")
	lost.wantSecret("web-api-token", "token", "SECRET newer")
	lost.wantSecret("web-webhook-erp", "secret", "newer")

	waiting := newCompany(t)
	waiting.applyByGitOps()
	waiting.addSecret("shop", "database", "uri", "from the secret store")
	waiting.addSecret("shop", "web-treasury", "account.pem", "of an earlier network")
	waiting.refuses("other content than the file in web-treasury", waiting.restoreArgs()...)
	delete(waiting.objects, "shop/secret/web-treasury")
	waiting.restore()
	waiting.wantSecret("database", "uri", "from the secret store")
}

func TestARestoreBesideASurvivorSuggestsNoReplacement(t *testing.T) {
	t.Parallel()
	for stake, want := range map[string]string{`"0"`: "plan web --accept-loss --replace-all", `"100"`: "plan web --adopt"} {
		c := newCompany(t)
		c.loseVolumes()
		require.NoError(t, json.Unmarshal([]byte(`[{"ordinal":0},{"ordinal":1,"stake":`+stake+`}]`), &c.network.Status.Validators))
		clitest.Shows(t, c.restore(), want)
	}
}

func TestARestoreWarnsOfAnOriginalThatIsStoppedOrHidden(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	c.save()
	c.network.Status.Conditions = []saved.Condition{{Type: "Available", Status: "False", Reason: "Stopped"}}
	clitest.Shows(t, c.restore("-n", "elsewhere", "--wait", "0"), "web in the namespace shop has this chain too")

	c.fail = func(line string) error {
		if line == "get posnetworks.posnet.dev" {
			return errors.New(`posnetworks.posnet.dev is forbidden: User "editor" cannot list`)
		}
		return nil
	}
	clitest.Shows(t, c.restore("-n", "third", "--wait", "0"), "make sure yourself that none runs this chain")
}

func TestRestoreRefusesBeforeAnyChange(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	c.save()
	c.refuses("does not report ChainLost", c.restoreArgs()...)
	c.refuses("does not report ChainLost", c.restoreArgs("--rehearsal", "-n", "shop")...)
	c.refuses("a restore would fork it", c.restoreArgs("-n", "elsewhere")...)
	c.refuses("--before is empty", c.restoreArgs("--before", "")...)
	c.refuses("--replace needs --only", c.restoreArgs("--replace")...)

	c.network.Status.GenesisHash = strings.Repeat("2", 64)
	c.refuses("kubectl delete pvc,configmap,secret --selector=posnet.dev/network=web --namespace=shop", c.restoreArgs()...)
	c.refuses("has another chain", "restore", c.file, "--identity", c.key, "--only", "tls", "--replace")

	delete(c.objects, "shop/posnetwork/web")
	c.refuses("To continue with these volumes, add --volumes", c.restoreArgs()...)

	clear(c.objects)
	c.add("", `{"kind":"Namespace","metadata":{"name":"shop"}}`)
	c.addSecret("shop", "web-restore", "identity", "of the owner")
	c.refuses("this command has not made it", c.restoreArgs()...)
	delete(c.objects, "shop/secret/web-restore")
	c.addSecret("shop", "database", "uri", "newer")
	c.addSecret("shop", "web-api-token", "token", "newer")
	c.refuses("--except database,web-api-token", c.restoreArgs()...)
	clitest.Shows(t, c.restore("--except", "database,web-api-token", "--wait", "0"), "its holders can submit")
	c.wantSecret("database", "uri", "newer")
	c.refuses(`has begun with --before=""`, c.restoreArgs("--before", "30")...)

	c.fail = func(string) error { return errors.New(`error: the server doesn't have a resource type "posnetworks"`) }
	c.refuses("helm upgrade --install", c.restoreArgs()...)
}

func TestARehearsalGetsNoCredentialThatItDoesNotNeed(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	c.save()
	c.operator = restoresAtOnce
	for range 2 {
		clitest.Shows(t, c.restore("--rehearsal"), "is valid there too", "--adopt --namespace=shop-rehearsal")
	}
	c.wantObjects("shop-rehearsal", "book web web-restore web-treasury")

	spec := c.objects["shop-rehearsal/posnetwork/web"].Spec
	wantJSON(t, slices.Sorted(maps.Keys(spec)), `["api","desks","private","restore","validators"]`)
	wantJSON(t, spec["restore"].(map[string]any)["rehearsal"], "true")
	wantJSON(t, slices.Sorted(maps.Keys(c.objects["shop-rehearsal/secret/web-restore"].Data)),
		`["AWS_ACCESS_KEY_ID","AWS_SECRET_ACCESS_KEY","identity"]`)
	c.refuses("never becomes the real network", c.restoreArgs("-n", "shop-rehearsal")...)
}

func TestOldValidatorKeysNeverComeBackWithTheBackup(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	c.network.Spec["validators"] = map[string]any{"keysSecretRef": map[string]any{"name": "web-desk-keys"}}
	c.addSecret("shop", "web-desk-keys", "0.consensus.pem", "SECRET key")
	c.lose()

	c.addSecret("shop", "web-desk-keys", "1.consensus.pem", "SECRET key")
	c.refuses("must never sign again", c.restoreArgs()...)
	delete(c.objects, "shop/secret/web-desk-keys")
	clitest.Shows(t, c.restore(), "the pods generate their own")
	wantJSON(t, c.restored().Spec["validators"], "{}")
	c.wantSecret("web-desk-keys", "0.consensus.pem", "")
	c.refuses("must never sign again", "restore", c.file, "--identity", c.key, "--only", "web-desk-keys")
}

func TestATokenThatTheSpecNamesIsKeptAsideToo(t *testing.T) {
	t.Parallel()
	for flag, wantOld := range map[string]bool{"--new-token=false": true, "--new-token": false} {
		c := newCompany(t)
		c.network.Spec["api"] = map[string]any{"tokenSecret": "tokens"}
		c.addSecret("shop", "tokens", "token", "SECRET own", "note", "stays")
		c.lose().restore()
		c.wantClosed("tokens")

		c.finishRecovery()
		c.must("open", "-n", "shop", flag)
		c.wantSecret("tokens", "note", "stays")
		if isOld := c.secret("shop", "tokens", "token") == "SECRET own"; isOld != wantOld {
			t.Errorf("with %s, the old token is back: %t", flag, isOld)
		}
	}
}

func TestTheNewestRecoveryIsNamedBeforeAPodRestores(t *testing.T) {
	t.Parallel()
	file, fingerprint := planned(t)
	records, err := os.ReadFile(file)
	require.NoError(t, err)

	before, after := newCompany(t), newCompany(t)
	before.add("shop", `{"kind":"ConfigMap","metadata":{"name":"web-recoveries"}}`).Data = map[string]string{"recovery": string(records)}
	before.lose().restore()
	after.lose().restore("--recovery", file)
	for _, c := range []*company{before, after} {
		name := "web-recovery-" + fingerprint[:8]
		wantJSON(t, c.restored().Spec["recovery"], `{"configMap":"`+name+`","fingerprint":"`+fingerprint+`"}`)
		if c.objects["shop/configmap/"+name].Data["recovery.json"] != string(records) {
			t.Error("the ConfigMap lacks the records")
		}

		c.restored().Spec["recovery"] = map[string]any{"configMap": "next", "fingerprint": strings.Repeat("3", 64)}
		c.restore("--recovery", file)
		wantJSON(t, c.restored().Spec["recovery"].(map[string]any)["configMap"], `"next"`)
	}
}

func TestAFailedRestoreEndsTheWaitAndIsRepeatedWithOtherCredentials(t *testing.T) {
	t.Parallel()
	c := newCompany(t).lose()
	reader := filepath.Join(t.TempDir(), "reader.env")
	require.NoError(t, os.WriteFile(reader, []byte("[default]\naws_access_key_id = reader\nexport AWS_SECRET_ACCESS_KEY='SECRET='\n"), 0o600))

	synctest.Test(t, func(t *testing.T) {
		for message, says := range map[string]string{
			"access denied":     "RestoreFailed: access denied",
			"give --trust-hash": "--trust-hash ab12",
			"give --recovery":   "after the file was saved",
		} {
			clear(c.objects)
			c.operator = func(n *saved.Object) { setReady(n, "RestoreFailed", message) }
			start := time.Now()
			clitest.Refused(t, c.plugin(), says, c.restoreArgs()...)
			if waited := time.Since(start); waited > 0 {
				t.Errorf("the failure was reported after %s", waited)
			}
		}

		require.NoError(t, json.Unmarshal([]byte(`[{"ordinal":0,"state":"Pending"}]`), &c.restored().Status.Validators))
		retried := time.Now().Add(10 * time.Second)
		c.operator = func(n *saved.Object) {
			if time.Now().After(retried) {
				setReady(n, "Restored", "")
			}
		}
		clitest.Shows(t, clitest.Must(t, c.plugin(), "restore", c.file, "--identity", c.key, "--credentials", reader), "the file "+reader)
		c.wantSecret("web-restore", "AWS_SECRET_ACCESS_KEY", "SECRET=")
		c.wantSecret("bucket", "AWS_ACCESS_KEY_ID", "writer")
		if !slices.Contains(c.writes, "delete shop/pod/web-0") {
			t.Errorf("the failed pod was not restarted: %q", c.writes)
		}

		c.operator = func(n *saved.Object) { setReady(n, "Restoring", "1 of 2") }
		clitest.Refused(t, c.plugin(), "not done within --wait 1m0s (Restoring: 1 of 2)", c.restoreArgs("--wait", "1m")...)
		c.operator = func(n *saved.Object) {
			n.Status.Conditions[0] = saved.Condition{Type: "Stalled", Status: "True", Reason: "VolumePending"}
		}
		c.restored().Status.GenesisHash = ""
		clitest.Refused(t, c.plugin(), "#volumepending", c.restoreArgs()...)
	})
}

func TestTheVariablesOfAWSComeBeforeSavedCredentialsAndAfterAWorkloadIdentity(t *testing.T) {
	t.Setenv("AWS_ACCESS_KEY_ID", "person")
	t.Setenv("AWS_SECRET_ACCESS_KEY", "SECRET person")
	c := newCompany(t).lose()
	clitest.Shows(t, c.must("restore", c.file, "--identity", c.key), "your variables")
	c.wantSecret("web-restore", "AWS_ACCESS_KEY_ID", "person")

	c = newCompany(t)
	c.network.Spec["backup"] = map[string]any{"url": "s3://books", "serviceAccountName": "archiver"}
	clitest.Shows(t, c.lose().must("restore", c.file, "--identity", c.key), "as the ServiceAccount archiver")
	c.wantSecret("web-restore", "AWS_ACCESS_KEY_ID", "")
}

func TestACertificateForAnotherNamespaceIsNotPutBack(t *testing.T) {
	t.Parallel()
	public, private, err := ed25519.GenerateKey(nil)
	require.NoError(t, err)
	template := &x509.Certificate{DNSNames: []string{"web-api.shop.svc"}, NotAfter: time.Now().AddDate(1, 0, 0)}
	der, err := x509.CreateCertificate(rand.Reader, template, template, public, private)
	require.NoError(t, err)

	c := newCompany(t)
	c.addSecret("shop", "tls", "tls.crt", string(pem.EncodeToMemory(&pem.Block{Type: "CERTIFICATE", Bytes: der})))
	c.lose().refuses("a certificate for web-api.other.svc", c.restoreArgs("-n", "other")...)
	c.addSecret("other", "tls", "tls.crt", "for this namespace")
	c.restore("-n", "other")
	c.restore()
}

func TestObjectsOnlyLeavesThePoSNetworkToGitOps(t *testing.T) {
	t.Parallel()
	c := newCompany(t).lose()
	clitest.Shows(t, c.restore("--objects-only"), `restore: {"credentialsSecret":"web-restore","genesisHash":"`+companyGenesis)
	c.wantSecret("web-treasury", "account.pem", "SECRET treasury")
	if c.restored() != nil {
		t.Error("it has created the PoSNetwork")
	}
}

func TestASingleSecretIsPutBackBesideARunningNetwork(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	c.save()
	delete(c.objects, "shop/secret/web-treasury")
	c.addSecret("shop", "web-webhook-erp", "secret", "generated again")

	only := []string{"restore", c.file, "--identity", c.key, "--only"}
	c.refuses(`no Secret or ConfigMap "treasury"`, append(only, "treasury")...)
	c.refuses("add --replace", append(only, "web-treasury,web-webhook-erp")...)
	c.must(append(only, "web-treasury,web-webhook-erp", "--replace")...)
	wantJSON(t, c.writes, `["create shop/secret/web-treasury","replace shop/secret/web-webhook-erp"]`)
	c.wantSecret("web-webhook-erp", "secret", "SECRET webhook-erp")
}

func TestANamespaceComesBackOnItsRetainedVolumes(t *testing.T) {
	t.Parallel()
	c := newCompany(t).lose()
	c.operator = func(n *saved.Object) {
		setReady(n, "Ready", "")
		n.Status.Conditions[0].Status = "True"
	}
	args := []string{"restore", c.file, "--identity", c.key, "--volumes", "-n", "moved"}
	c.refuses("pv-0 of PersistentVolumeClaim data-web-0 does not exist", args...)

	volume := c.add("", `{"kind":"PersistentVolume","metadata":{"name":"pv-0"},
		"spec":{"claimRef":{"name":"data-web-0","namespace":"shop","uid":"old"}},"status":{"phase":"Bound"}}`)
	c.refuses("is in use by data-web-0 in the namespace shop", args...)

	volume.Status.Phase, volume.Spec["persistentVolumeReclaimPolicy"] = "Released", "Retain"
	clitest.Shows(t, c.restore("--wait", "0"), "pv-0 of the lost network still exists")
	c.refuses("its old validators would fork it", args...)

	delete(c.objects, "shop/posnetwork/web")
	for range 2 {
		clitest.Shows(t, c.must(args...), "Ready")
	}
	wantJSON(t, volume.Spec["claimRef"], `{"name":"data-web-0","namespace":"moved","resourceVersion":null,"uid":null}`)
	wantJSON(t, c.writes[len(c.writes)-2:], `["create moved/persistentvolumeclaim/data-web-0","create moved/posnetwork/web"]`)
	wantJSON(t, c.objects["moved/persistentvolumeclaim/data-web-0"].Metadata.Annotations, "null")
	c.wantObjects("moved", "book web-genesis data-web-0 web bucket database tls web-api-token web-desk-finance web-desk-removed "+
		"web-issued-tokens web-treasury web-webhook-erp")
}

func TestAWebhookWithoutAssetsKeepsPOSIfItsVolumeIsNotRetained(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	c.add("shop", `{"apiVersion":"v1","kind":"PersistentVolumeClaim","spec":{"volumeName":"pv-erp"},
		"metadata":{"name":"web-webhook-erp","labels":{"posnet.dev/network":"web"}}}`)
	c.lose()
	c.add("", `{"kind":"PersistentVolume","metadata":{"name":"pv-0"},"spec":{},"status":{"phase":"Released"}}`)

	c.must("restore", c.file, "--identity", c.key, "--volumes", "--except", "web-webhook-erp", "-n", "shop", "--wait", "0")
	wantJSON(t, c.restored().Spec["webhooks"], `[{"assets":["POS"],"name":"erp"}]`)
}

func TestARehearsalHasTheProxyOfTheWriterAndNoChat(t *testing.T) {
	t.Parallel()
	const template = `{"env":[{"name":"HTTPS_PROXY","value":"http://proxy"}],"labels":{"egress":"bucket"}`
	c := newCompany(t)
	c.setSpec(`{"backup":{"url":"s3://books","credentialsSecret":"bucket","podTemplate":` + template + `,"resources":{}}},
		"desks":[{"name":"finance","webhook":{"urlSecret":"chat"}}]}`)
	c.addSecret("shop", "chat", "url", "SECRET chat")
	c.lose().restore("--rehearsal")

	spec := c.objects["shop-rehearsal/posnetwork/web"].Spec
	wantJSON(t, spec["restore"].(map[string]any)["podTemplate"], template+"}")
	wantJSON(t, spec["desks"], `[{"name":"finance"}]`)
	c.wantObjects("shop-rehearsal", "web web-restore web-treasury")
}

func TestARestoredWebhookBeginsWhereItBegan(t *testing.T) {
	t.Parallel()
	const want = `[{"from":28,"name":"erp"},{"from":5,"name":"own"},{"name":"unknown"}]`
	for _, lose := range []func(*company){func(c *company) { c.lose() }, (*company).applyByGitOps} {
		c := newCompany(t)
		c.setSpec(`{"webhooks":[{"name":"erp"},{"name":"own","from":5},{"name":"unknown"}]}`)
		for _, name := range []string{"erp", "own"} {
			c.add("shop", `{"kind":"PersistentVolumeClaim","metadata":{"name":"web-webhook-`+name+`",
				"labels":{"posnet.dev/network":"web"},"annotations":{"posnet.dev/from":"28"}}}`)
		}
		lose(c)
		clitest.Shows(t, c.restore("--objects-only"), want)
		clitest.Shows(t, c.restore(), "where the webhook unknown began")
		wantJSON(t, c.restored().Spec["webhooks"], want)
	}
}

func TestTheNamespaceKeepsItsLabels(t *testing.T) {
	t.Parallel()
	const labels = `{"enforce":"restricted","kustomize.toolkit.fluxcd.io/name":"apps","team":"old"}`
	c := newCompany(t)
	c.add("", `{"kind":"Namespace","metadata":{"name":"shop","labels":`+labels+`}}`)
	c.lose().restore()
	wantJSON(t, c.objects["/namespace/shop"].Metadata.Labels, labels)

	created := c.add("", `{"kind":"Namespace","metadata":{"name":"shop-rehearsal","labels":{"team":"new"}}}`)
	c.restore("--rehearsal")
	wantJSON(t, created.Metadata.Labels, `{"enforce":"restricted","team":"new"}`)

	shared := c.add("", `{"kind":"Namespace","metadata":{"name":"shared"}}`)
	clitest.Shows(t, c.restore("--rehearsal", "-n", "shared"), "kubectl label namespace shared enforce=restricted")
	wantJSON(t, shared.Metadata.Labels, "null")
}

func TestARestoreNamesTheHelmStepIfNoStatusComes(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := newCompany(t).lose()
		c.operator = func(*saved.Object) {}
		c.restore("--wait", "0")
		c.refuses("add shop to them and upgrade its Helm release", c.restoreArgs("--wait", "5s")...)
	})
}
