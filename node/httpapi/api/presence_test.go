package api_test

import (
	"encoding/json"
	"testing"

	"github.com/posnet/posnet/node/httpapi/api"
)

func TestANodeHearsTheValidatorsThatAreBehind(t *testing.T) {
	t.Parallel()
	for status, want := range map[string]bool{
		`{"totalStake": "6", "onlineStake": "5"}`:                       true,
		`{"totalStake": "6", "onlineStake": "4"}`:                       false,
		`{"totalStake": "6", "onlineStake": "3", "trailingStake": "2"}`: true,
		`{"totalStake": "6", "onlineStake": "3", "trailingStake": "1"}`: false,
		`{"totalStake": "0", "onlineStake": "0"}`:                       false,
	} {
		var s api.Status
		if err := json.Unmarshal([]byte(status), &s); err != nil {
			t.Fatal(err)
		}
		if got := s.HearsQuorum(); got != want {
			t.Errorf("%s: hears a quorum is %t, want %t", status, got, want)
		}
	}
}
