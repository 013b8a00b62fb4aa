package controllers

import (
	"os"
	"regexp"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"sigs.k8s.io/yaml"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/node/invitation"
)

func TestOwnersWhoBeginTogetherAsTheManualSaysAskForVersion3(t *testing.T) {
	t.Parallel()
	w := newFakeCluster(t, joinSpec)
	r := w.operator()
	w.rounds(r, 3)
	file := &corev1.ConfigMap{}
	w.get(desired.IdentityName(testName), file)
	identities, err := invitation.ParseIdentities([]byte(file.Data[invitation.IdentityKey]))
	w.must(err)

	page, err := os.ReadFile("../docs/owners.md")
	w.must(err)
	patch := regexp.MustCompile(`upgrade: \{version.*?\}`).Find(page)
	w.edit(func(n *v1alpha1.PoSNetwork) { w.must(yaml.Unmarshal(patch, &n.Spec)) })
	w.rounds(r, 1)
	w.invite(w.chainOfOthers(identities...), "", seed)

	w.rounds(r, 4)
	w.wantHealthy()
	w.wantProtocol(3, "the newest")
}
