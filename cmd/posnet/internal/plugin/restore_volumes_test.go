package plugin

import (
	"fmt"
	"testing"
	"time"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/internal/retained"
	"github.com/posnet/posnet/internal/saved"
)

// release adds a retained volume without a mark, whose use began some hours from now.
func (c *company) release(name, namespace, claim string, hours int) *saved.Object {
	volume := c.add("", fmt.Sprintf(`{"kind":"PersistentVolume","metadata":{"name":%q},"status":{"phase":"Released"},
		"spec":{"persistentVolumeReclaimPolicy":"Retain","storageClassName":"fast","capacity":{"storage":"9Gi"},
			"accessModes":["ReadWriteOncePod"],"claimRef":{"namespace":%q,"name":%q,"uid":"old"}}}`, name, namespace, claim))
	volume.Metadata.CreationTimestamp = time.Now().Add(time.Duration(hours) * time.Hour)
	return volume
}

// markAsUsed marks such a volume as one that the company's network has used.
func markAsUsed(volume *saved.Object, role retained.Role, recoveries ...string) *saved.Object {
	claim, since := claimRefOf(volume), volume.Metadata.CreationTimestamp
	mark := retained.Update(nil, retained.Mark{
		Role: role, Network: "web", Claim: claim["name"].(string), Namespaces: []string{claim["namespace"].(string)}, Treasury: "ours",
		Chain: companyGenesis, InSet: role == retained.Validator, Recoveries: recoveries, Since: since,
	}, since)
	volume.Metadata.Annotations = map[string]string{retained.Annotation: mark.String()}
	return volume
}

func claimRefOf(volume *saved.Object) map[string]any { return volume.Spec["claimRef"].(map[string]any) }

func (c *company) returnArgs(more ...string) []string {
	return append([]string{"restore", c.file, "--identity", c.key, "--volumes", "--wait", "0"}, more...)
}

func TestAnOldFileReturnsOnTheVolumesOfALaterRestore(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	c.setSpec(`{"validators":{"replicas":1},"recovery":{"configMap":"earlier","fingerprint":"ab"}}`)
	c.objects["shop/persistentvolumeclaim/data-web-0"].Metadata.Annotations["posnet.dev/address"] = "lost"
	c.lose()
	first := markAsUsed(c.release("pv-0", "shop", "data-web-0", -1), retained.Validator)
	restored := markAsUsed(c.release("restored-0", "moved", "data-web-0", 1), retained.Validator, "r1")
	markAsUsed(c.release("restored-1", "moved", "data-web-1", 1), retained.Validator, "r1")
	markAsUsed(c.release("desk", "moved", "web-desk-finance", 1), retained.Desk, "r1")

	restored.Status.Phase = "Bound"
	c.refuses("is in use by data-web-0 in the namespace moved", c.returnArgs()...)
	restored.Status.Phase = "Released"
	c.refuses("cannot be chosen", c.returnArgs("--use-volume", "pv-0")...)

	clitest.Shows(t, c.must(c.returnArgs()...), "lacks the recovery r1")
	claim := c.objects["shop/persistentvolumeclaim/data-web-0"]
	wantJSON(t, claim.Spec,
		`{"accessModes":["ReadWriteOncePod"],"resources":{"requests":{"storage":"9Gi"}},"storageClassName":"fast","volumeName":"restored-0"}`)
	wantJSON(t, claim.Metadata.Annotations, "null")
	wantJSON(t, c.objects["shop/persistentvolumeclaim/data-web-1"].Spec["volumeName"], `"restored-1"`)
	wantJSON(t, c.objects["shop/persistentvolumeclaim/web-desk-finance"].Metadata.Labels,
		`{"app.kubernetes.io/component":"desk-finance","app.kubernetes.io/managed-by":"posnet-operator","posnet.dev/network":"web"}`)
	wantJSON(t, []any{c.restored().Spec["validators"], c.restored().Spec["recovery"]}, `[{"replicas":2},null]`)
	wantJSON(t, claimRefOf(first)["uid"], `"old"`)

	c.writes = nil
	c.must(c.returnArgs()...)
	wantJSON(t, c.writes, "null")
}

func TestInDoubtAReturnChangesNothingUntilItsOwnerChooses(t *testing.T) {
	t.Parallel()
	c := newCompany(t).lose()
	c.release("pv-0", "shop", "data-web-0", -1)
	c.release("later", "shop", "data-web-0", 1)
	for _, says := range []string{"data-web-0  pv-0", "data-web-0  later", "--use-volume"} {
		c.refuses(says, c.returnArgs()...)
		c.refuses(says, "restore", "--volumes", "--network", "web", "-n", "shop")
	}

	c.must(c.returnArgs("--use-volume", "later")...)
	wantJSON(t, c.objects["shop/persistentvolumeclaim/data-web-0"].Spec["volumeName"], `"later"`)
}

func TestAReturnWithoutAFileOnlyReservesTheVolumes(t *testing.T) {
	t.Parallel()
	c := newCompany(t)
	args := []string{"restore", "--volumes", "--network", "web", "-n", "shop"}
	c.refuses("the PoSNetwork web exists", args...)
	c.refuses("needs --namespace", args[:4]...)
	c.refuses("--network needs --volumes", "restore", "--network", "web")
	c.refuses("only one of the two", append(args, c.file)...)
	clear(c.objects)
	c.refuses("no validator's volume", args...)

	ledger := markAsUsed(c.release("ledger", "shop", "data-web-0", -3), retained.Validator)
	markAsUsed(c.release("archive", "shop", "books", -3), retained.Backup)
	c.release("database", "shop", "data-postgres-0", -3)
	refused := c.release("refused", "shop", "data-web-0", -1)
	refused.Metadata.Annotations = map[string]string{retained.Annotation: `{"role":"validator","network":"web","claim":"data-web-0"}`}
	delete(claimRefOf(refused), "uid") // someone has reserved the newest volume

	c.add("shop", `{"kind":"PersistentVolumeClaim","metadata":{"name":"data-web-0"},"spec":{"volumeName":"refused"}}`)
	c.refuses("does not have the volume ledger", args...)
	delete(c.objects, "shop/persistentvolumeclaim/data-web-0")

	clitest.Shows(t, c.must(args...), "VolumesReserved")
	wantJSON(t, c.writes, `["patch /persistentvolume/refused","patch /persistentvolume/archive","patch /persistentvolume/ledger"]`)
	wantJSON(t, claimRefOf(ledger), `{"name":"data-web-0","namespace":"shop","resourceVersion":null,"uid":null}`)
	if claimRefOf(refused)["uid"] == nil {
		t.Error("the empty volume is still reserved")
	}
}

// After a move of the backup, the old archive may be mounted elsewhere, for a statement.
func TestTheVolumeOfAnEarlierBackupStopsNoReturn(t *testing.T) {
	t.Parallel()
	c := newCompany(t).lose()
	markAsUsed(c.release("pv-0", "shop", "data-web-0", -1), retained.Validator)
	archive := markAsUsed(c.release("archive", "shop", "old-books", -1), retained.Backup)
	archive.Status.Phase, claimRefOf(archive)["namespace"] = "Bound", "audit"

	clitest.Shows(t, c.must(c.returnArgs()...), "old-books")
	wantJSON(t, claimRefOf(archive), `{"name":"old-books","namespace":"audit","uid":"old"}`)
}
