package desired_test

import (
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/hack/testing/require"
)

const (
	otherStaking = `{params: {staking: {minStake: "2"}}}`
	formerLimit  = `{params: {staking: {minStake: "2", absentLimit: 1000}}}`
)

func TestANewChainGetsTheHighAbsentLimitUnlessItsOwnerChoseAnother(t *testing.T) {
	t.Parallel()
	const (
		apply, update = metav1.ManagedFieldsOperationApply, metav1.ManagedFieldsOperationUpdate
		ownsLimit     = `{"f:spec":{"f:params":{"f:staking":{"f:minStake":{},"f:absentLimit":{}}}}}`
		ownsOther     = `{"f:spec":{"f:params":{"f:staking":{"f:minStake":{}}}}}`
	)
	for name, c := range map[string]struct {
		spec, lastApplied string
		operation         metav1.ManagedFieldsOperationType
		owns              string
		want              uint64
	}{
		"no staking":                    {spec: `{}`, want: 100_000},
		"no limit at all":               {spec: `{params: {staking: {absentLimit: 0}}}`, want: 0},
		"another limit":                 {spec: `{params: {staking: {absentLimit: 999}}}`, want: 999},
		"other fields, created":         {spec: otherStaking, operation: update, owns: ownsLimit, want: 100_000},
		"other fields, server-side":     {spec: otherStaking, operation: apply, owns: ownsOther, want: 100_000},
		"the former limit, server-side": {spec: formerLimit, operation: apply, owns: ownsLimit, want: 1000},
		"other fields, kubectl apply": {
			spec: otherStaking, lastApplied: `{"spec":{"params":{"staking":{"minStake":"2"}}}}`, want: 100_000,
		},
		"the former limit, kubectl apply": {
			spec: formerLimit, lastApplied: `{"spec":{"params":{"staking":{"absentLimit":1000}}}}`, want: 1000,
		},
	} {
		n := network(t, "demo", string(defaulted(t, c.spec)))
		n.Annotations = map[string]string{corev1.LastAppliedConfigAnnotation: c.lastApplied}
		n.ManagedFields = []metav1.ManagedFieldsEntry{{}, {Operation: c.operation, FieldsV1: metav1.NewFieldsV1(c.owns)}}

		g, err := desired.Genesis(n, 2, accounts(), identities(4))
		require.NoError(t, err)
		if got := g.Params.Staking.AbsentLimit; got != c.want {
			t.Errorf("%s: the limit is %d, want %d", name, got, c.want)
		}
		if got, err := desired.GenesisDifference(n, g); got != "" || err != nil {
			t.Errorf("%s: the spec differs from its own genesis: %s %v", name, got, err)
		}
	}
}

func TestOnlyTheTwoDefaultsOfTheAbsentLimitCountAsTheSame(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		spec      string
		inGenesis uint64
		want      string
	}{
		{`{}`, 1000, ""},
		{otherStaking, 1000, ""},
		{otherStaking, 100_000, ""},
		{otherStaking, 5, "params.absentLimit is 5 in the genesis and 1000 in the spec"},
		{`{params: {staking: {absentLimit: 100000}}}`, 1000, "params.absentLimit is 1000 in the genesis and 100000 in the spec"},
	} {
		n := network(t, "demo", string(defaulted(t, c.spec)))
		g, err := desired.Genesis(n, 2, accounts(), identities(4))
		require.NoError(t, err)

		g.Params.Staking.AbsentLimit = c.inGenesis
		if got, err := desired.GenesisDifference(n, g); got != c.want || err != nil {
			t.Errorf("%s and a genesis with %d: got %q and %v, want %q", c.spec, c.inGenesis, got, err, c.want)
		}
	}
}
