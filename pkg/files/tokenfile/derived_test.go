package tokenfile_test

import (
	"slices"
	"testing"

	"github.com/posnet/posnet/pkg/files/tokenfile"
)

// An operator and nodes of different releases must agree on it.
func TestADerivedTokenIsTheHMACThatTheManualStates(t *testing.T) {
	t.Parallel()
	const want = "a91aca917bf59f054ffea2fb659bda1c97520415ceedad8d2fea13f6da26eb39"
	if got := tokenfile.Derived("token-0123456789"); got != want {
		t.Errorf("the derived token is %s, want %s", got, want)
	}
}

func TestADerivedTokenCannotSubmitEvenIfTheListSaysSo(t *testing.T) {
	t.Parallel()
	shop := tokenfile.Token{Secret: "token-0123456789", Name: "shop"}
	derived := tokenfile.Token{Secret: tokenfile.Derived(shop.Secret), Name: "shop", ReadOnly: true}

	accepted := tokenfile.WithDerived([]tokenfile.Token{shop, {Secret: derived.Secret}})
	submitting := slices.DeleteFunc(slices.Clone(accepted), func(t tokenfile.Token) bool { return t.ReadOnly })
	if !slices.Contains(accepted, derived) || !slices.Equal(submitting, []tokenfile.Token{shop}) {
		t.Errorf("a node accepts %+v", accepted)
	}
}
