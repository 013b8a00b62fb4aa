package desired

import (
	"slices"
	"testing"

	"github.com/posnet/posnet/api/v1alpha1"
)

func TestRangesLoseTheirHostBits(t *testing.T) {
	t.Parallel()
	for sloppy, want := range map[string]string{"10.0.0.5/24": "10.0.0.0/24", "010.0.0.0/8": "10.0.0.0/8", "2001:db8::1/64": "2001:db8::/64"} {
		n := &v1alpha1.PoSNetwork{}
		n.Spec.Service.LoadBalancerSourceRanges = []string{sloppy}
		inService := apiService(Input{Network: n}).Spec.LoadBalancerSourceRanges
		inPolicy := policyPeers([]v1alpha1.PolicyPeer{{IPBlock: &v1alpha1.IPBlock{CIDR: sloppy}}})[0].IPBlock.CIDR
		if !slices.Equal(inService, []string{want}) || inPolicy != want {
			t.Errorf("%s becomes %s and %s, want %s", sloppy, inService, inPolicy, want)
		}
	}
}
