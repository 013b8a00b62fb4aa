package desired_test

import (
	"maps"
	"strings"
	"testing"

	"k8s.io/apimachinery/pkg/api/equality"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/node/chain"
)

// Nodes read these words, each from a file of its own.
func TestLiveSettingsAreWhatNodesRead(t *testing.T) {
	t.Parallel()
	hash := strings.Repeat("0a", 32)
	var block chain.Hash
	if err := block.UnmarshalText([]byte(hash)); err != nil {
		t.Fatal(err)
	}
	withArchive := func(in *desired.Input) { in.Archived = desired.Archived{Value: "7:" + hash, Location: "here"} }
	for name, c := range map[string]struct {
		spec   string
		change func(*desired.Input)
		want   map[string]string
	}{
		"no backup": {`{}`, func(*desired.Input) {}, map[string]string{"log-level": "info", "disk-size": "10737418240", "archived": "0"}},
		"a backup": {`{storage: {size: 500M}, backup: {claimName: books}}`, withArchive,
			map[string]string{"log-level": "info", "disk-size": "500000000", "keep-blocks": "100", "archived": "7:" + hash}},
		"as declared": {`{logLevel: debug, storage: {keepBlocks: 50000, archives: 2}}`, func(*desired.Input) {},
			map[string]string{"log-level": "debug", "disk-size": "10737418240", "keep-blocks": "50000", "archives": "2"}},
		"accounts have names": {`{accountNames: [{address: pos1a, name: "Shop #2"}, {address: pos1b, name: Müller}]}`, func(*desired.Input) {},
			map[string]string{"log-level": "info", "disk-size": "10737418240", "archived": "0", "account-names": "pos1a Shop #2\npos1b Müller"}},
		"accounts are watched": {`{watchedAccounts: [pos1a, pos1b]}`, func(*desired.Input) {},
			map[string]string{"log-level": "info", "disk-size": "10737418240", "archived": "0", "watched-accounts": "pos1a\npos1b"}},
		"volumes have grown, and a pod joins": {`{}`, func(in *desired.Input) {
			in.VolumeSize, in.TrustedBlock = 15<<30, desired.TrustedBlock{Height: 1234567, Hash: block}
		}, map[string]string{"log-level": "info", "disk-size": "16106127360", "archived": "0", "trusted-block": "1234567 " + hash}},
	} {
		in := input(network(t, "demo", c.spec))
		c.change(&in)
		if got := desired.LiveConfig(in).Data; !maps.Equal(got, c.want) {
			t.Errorf("%s: %v, want %v", name, got, c.want)
		}
	}
}

// Settings of what the disks keep do not change the pod template, so no pod restarts.
func TestDisksAreNoMatterOfThePods(t *testing.T) {
	t.Parallel()
	plain, err := desired.StatefulSet(input(network(t, "demo", `{}`)))
	if err != nil {
		t.Fatal(err)
	}
	in := input(network(t, "demo", `{storage: {maxSize: 1Ti, keepBlocks: 50000, archives: 2}}`))
	in.VolumeSize, in.TrustedBlock = 15<<30, desired.TrustedBlock{Height: 1}
	set, err := desired.StatefulSet(in)
	if err != nil {
		t.Fatal(err)
	}
	if set.Annotations[desired.PodInputsAnnotation] != plain.Annotations[desired.PodInputsAnnotation] {
		t.Error("the choice about pods is another")
	}
	if !equality.Semantic.DeepEqual(set.Spec.Template, plain.Spec.Template) {
		t.Error("the pod template is another")
	}
}

func TestNamesOfAccountsRestartNoPod(t *testing.T) {
	t.Parallel()
	plain, err := desired.StatefulSet(input(network(t, "demo", `{}`)))
	if err != nil {
		t.Fatal(err)
	}
	named, err := desired.StatefulSet(input(network(t, "demo", `{accountNames: [{address: pos1a, name: Shop}], watchedAccounts: [pos1a]}`)))
	if err != nil {
		t.Fatal(err)
	}
	if !equality.Semantic.DeepEqual(named, plain) {
		t.Error("the StatefulSet has changed")
	}
}

// Pods read the settings of the API at their start; the Ingress is not their matter.
func TestSettingsOfTheAPIReplacePods(t *testing.T) {
	t.Parallel()
	inputs := func(spec string) string {
		t.Helper()
		return desired.PodInputs(input(network(t, "demo", spec)))
	}
	plain := inputs(`{}`)
	if inputs(`{api: {ingress: {host: api.example.org}}}`) != plain {
		t.Error("an Ingress replaces pods")
	}
	for _, spec := range []string{`{api: {corsOrigins: ["*"]}}`, `{api: {tokenSecret: api-tokens}}`} {
		if inputs(spec) == plain {
			t.Errorf("%s changes no pod", spec)
		}
	}
}
