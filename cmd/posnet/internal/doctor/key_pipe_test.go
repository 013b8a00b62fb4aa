//go:build unix

package doctor

import (
	"fmt"
	"os"
	"strings"
	"testing"
)

func TestAllChecksSeeAKeyFromAPipe(t *testing.T) {
	t.Parallel()
	cfg := newConfig(t)
	newGenesis(t, "web", cfg)
	account, _, _ := cfg.KeyFiles()
	key, err := os.ReadFile(account)
	if err != nil {
		t.Fatal(err)
	}

	r, w, err := os.Pipe()
	if err != nil {
		t.Fatal(err)
	}
	defer r.Close()
	_, _ = w.Write(key)
	w.Close()
	cfg.KeyFile = fmt.Sprintf("/dev/fd/%d", r.Fd())

	s := newSubject(t.Context(), newMachine().machine(), cfg)
	if keys, genesis := checkKeys(s), checkGenesis(s); keys.Result != OK || !strings.Contains(genesis.Found, "is a validator") {
		t.Errorf("got %+v and %+v", keys, genesis)
	}
}
