package plugin

import (
	"encoding/json"
	"errors"
	"strings"
	"testing"
	"testing/synctest"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/hack/testing/require"
	"github.com/posnet/posnet/internal/saved"
)

// setSpec replaces the fields of the spec that a JSON object has.
func (c *company) setSpec(fields string) {
	require.NoError(c.t, json.Unmarshal([]byte(fields), &c.network.Spec))
}

func (c *company) status() string { return c.must("status", "-n", "shop") }

func (c *company) wantCurrent(out string) {
	c.t.Helper()
	if !strings.Contains(out, "saved at") || strings.Contains(out, "out of date") {
		c.t.Errorf("want a current file:\n%s", out)
	}
}

func (c *company) forbid(part string) {
	c.fail = func(line string) error {
		if strings.Contains(line, part) {
			return errors.New(`it is forbidden: User "viewer" cannot`)
		}
		return nil
	}
}

func TestTheStatusAndARehearsalNameWhatHasChangedSinceTheSave(t *testing.T) {
	t.Parallel()
	for name, change := range map[string]func(*company){
		"spec.backup.url":          func(c *company) { c.network.Spec["backup"].(map[string]any)["url"] = "s3://moved" },
		"spec.exports":             func(c *company) { delete(c.network.Spec, "exports") },
		"spec.peering":             func(c *company) { c.setSpec(`{"peering":{}}`) },
		"Secret database":          func(c *company) { c.addSecret("shop", "database", "uri", "SECRET next") },
		"Secret web-issued-tokens": func(c *company) { c.addSecret("shop", "web-issued-tokens", "tokens.json", "{}") },
		"Secret web-treasury":      func(c *company) { c.addSecret("shop", "web-treasury", "account.pem", "SECRET next") },
		"ConfigMap web-recoveries": func(c *company) {
			c.add("shop", `{"kind":"ConfigMap","metadata":{"name":"web-recoveries"}}`)
		},
		"PersistentVolumeClaim data-web-0": func(c *company) {
			c.objects["shop/persistentvolumeclaim/data-web-0"].Spec["volumeName"] = "pv-9"
		},
		"the labels of the namespace": func(c *company) {
			c.objects["/namespace/shop"].Metadata.Labels = map[string]string{"team": "payments"}
		},
	} {
		c := newCompany(t)
		c.network.Status.Treasury = treasuryAddress().String()
		c.save()
		change(c)
		clitest.Shows(t, c.status(), "out of date", "changed since: "+name+"\n", "kubectl posnet save web")
		clitest.Shows(t, c.restore("--rehearsal", "--wait", "0"), "out of date", "was saved: "+name+".")
		c.save()
		c.wantCurrent(c.status())
	}
}

func TestWhatARestoreDoesNotNeedOutdatesNoFile(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	clitest.Shows(t, c.status(), "none is recorded")
	c.addSecret("shop", "web-issued-tokens", "tokens.json", `{"payroll":{"current":{},"replaced":[{}]}}`)
	c.save()

	c.setSpec(`{"paused":true,"restore":{}}`)
	c.addSecret("shop", "web-issued-tokens", "tokens.json", `{"payroll":{"current":{}}}`)
	c.objects["shop/secret/database"].Metadata.Annotations["refreshed"] = "now"
	c.add("shop", `{"kind":"PersistentVolumeClaim","metadata":{"name":"web-verify-1","labels":{"posnet.dev/network":"web"}}}`)
	delete(c.objects, "shop/secret/tls")
	c.wantCurrent(c.status())
	c.wantCurrent(c.restore("--rehearsal", "--wait", "0"))
}

func TestTheMarkerCannotBeComputedWithoutTheKeyOfTheTreasury(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) { // all saves have one time
		digest := func(key string) string {
			c := newCompany(t)
			c.addSecret("shop", "web-treasury", "account.pem", key)
			c.save()
			var marker struct{ Objects map[string]string }
			require.NoError(t, json.Unmarshal([]byte(c.network.Metadata.Annotations[saved.MarkerAnnotation]), &marker))
			return marker.Objects["Secret database"]
		}
		if digest("one") == digest("another") || digest("") != "" {
			t.Error("the digest of a Secret does not depend on the key")
		}
	})
}

func TestMissingRightsFailNeitherASaveNorTheStatus(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	c.forbid("namespace/")
	c.save()
	c.setSpec(`{"owner":"acme"}`)
	c.forbid("secret")
	clitest.Shows(t, c.status(), "changed since: spec.owner", "you may not read the Secrets")
	c.forbid("patch")
	clitest.Shows(t, c.must("save", "-n", "shop", "--out", c.file, "--identity", c.key), "will not know of it")
}

func TestARestoreShowsBothDatesAndWarnsOfRevokedTokens(t *testing.T) {
	t.Parallel()
	synctest.Test(t, func(t *testing.T) {
		c := newCompany(t).lose()
		c.operator = func(n *saved.Object) {
			restoresAtOnce(n)
			require.NoError(t, json.Unmarshal([]byte(`[{"ordinal":0}]`), &n.Status.Validators))
		}
		clitest.Shows(t, c.restore(), "saved at 2000-01-01", "made at 1999-12-01 10:00:00 UTC, 30 days ago", "revoked")
	})
}

func TestTheStatusAsksForASaveIfTheOperatorKeepsNoCopyOfTheTreasurysKey(t *testing.T) {
	t.Parallel()
	warned := stableWith(`"warning":"StakeDiffers,TreasuryNotSaved"`)
	clitest.Shows(t, clitest.Must(t, warned.plugin(), "status"), "none is recorded", "kubectl posnet save web")
}
