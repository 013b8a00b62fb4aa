package integration

import (
	"bytes"
	"encoding/json"
	"net/http"
	"os"
	"path/filepath"
	"strings"
	"sync"
	"testing"

	"github.com/posnet/posnet/node"
)

// The files of a pod whose container ends again and again cannot be moved from outside. So the node waits there for a request, and moves them itself. Its
// validator votes again afterwards, with the same keys.
func TestDamagedDataIsReplacedOnRequest(t *testing.T) {
	t.Parallel()
	for dir, damage := range map[string]func(data string) error{
		"db": func(data string) error {
			files, _ := filepath.Glob(filepath.Join(data, "db", "MANIFEST*"))
			return os.WriteFile(files[0], bytes.Repeat([]byte("damage"), 300), 0o600)
		},
		"wal": func(data string) error { return os.Truncate(filepath.Join(data, "wal", "consensus.wal"), 0) },
	} {
		t.Run(dir, func(t *testing.T) {
			t.Parallel()
			network := newTestNet(t, 4, nil)
			for i := range 4 {
				network.start(i)
			}
			for nonce := uint64(1); nonce <= 5; nonce++ {
				network.transfer(0, nonce)
			}
			network.stop(3)
			data := network.dirs[3]
			if err := damage(data); err != nil {
				t.Fatal(err)
			}
			cfg := alone(t, data)
			if text := refused(t, cfg); !strings.Contains(text, "damaged") {
				t.Fatalf("outside a pod the node ends with %q", text)
			}

			var once sync.Once
			network.tune = func(_ int, cfg *node.Config) {
				cfg.AwaitRepair = true
				cfg.Listening = func(api string) { once.Do(func() { go network.repair(api, *cfg) }) }
			}
			network.start(3)
			network.eventually("it has caught up", func() bool {
				var n aNode
				network.get(3, "node", &n)
				return n.Height >= network.height(0) && n.State == "Running" && n.Reason == ""
			})
			network.transfer(3, 6)
			network.stop(2) // without the repaired validator nothing would become final now
			network.transfer(3, 7)
			network.eventually("what was damaged is removed", func() bool {
				_, err := os.Stat(filepath.Join(data, "damaged"))
				return os.IsNotExist(err)
			})
		})
	}
}

// repair requests it once the node reports the damage.
func (network *testNet) repair(api string, cfg node.Config) {
	network.eventually("the node reports the damage", func() bool {
		answer, err := http.Get("http://" + api + "/api/v1/node")
		if err != nil {
			return false // it starts again
		}
		defer answer.Body.Close()
		var n aNode
		return json.NewDecoder(answer.Body).Decode(&n) == nil && n.Reason == node.ReasonDataDamaged
	})
	if err := cfg.RequestRepair(); err != nil {
		network.t.Error(err)
	}
}
