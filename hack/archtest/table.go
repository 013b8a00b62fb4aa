package archtest

import "slices"

// Module is the path under which all packages of the table live.
const Module = "github.com/posnet/posnet"

// Rule says what one package may import.
type Rule struct {
	// May lists the packages of the module that may be imported. "x/..." stands for x and everything below it.
	May []string
	// Pure packages compute and nothing else; see the package comment.
	Pure bool
	// Integers forbids floating point: a float that decides would round differently somewhere.
	Integers bool
	// Sequential packages start no goroutine, not even in their tests, so that `make race` need not run them.
	Sequential bool
	// Only, if set, lists the import path prefixes outside the module and the standard library that are allowed.
	Only []string
	// Never lists import path prefixes that must not be reached, however many steps away.
	Never []string
}

// kubernetes is what a node must never link: it would make a small static binary a large one, and give a compromised node
// a client for the cluster's API.
var kubernetes = []string{"k8s.io/client-go", "k8s.io/api", "k8s.io/apimachinery", "sigs.k8s.io/controller-runtime"}

// peerToPeer is what the operator must never link: it meets nodes over HTTP.
var peerToPeer = []string{"github.com/libp2p/", "github.com/cockroachdb/pebble", "github.com/labstack/echo"}

// servers is what a program that pays must never link: neither a node nor an operator is any of its business.
var servers = slices.Concat(peerToPeer, kubernetes)

// laboratory is what loads and attacks networks. The program that runs validators must not contain it.
var laboratory = []string{Module + "/cmd/posnet-lab", Module + "/node/sim", Module + "/node/ledger/books"}

// databases is what a node must never reach: only posnet export connects to one.
var databases = []string{"github.com/jackc/"}

// commandLine is what the payment engine must never reach, so that a server can use it.
var commandLine = []string{Module + "/cmd/posnet/cli", "github.com/spf13/cobra", "github.com/spf13/pflag"}

// kubeTypes is what the API types may need: shapes, not clients.
var kubeTypes = []string{"k8s.io/apimachinery/", "k8s.io/api/"}

// Table says for each package what it may import. A key that ends in "/..." covers the packages below a package, each of which may also
// import its own ancestors and siblings under that key.
var Table = map[string]Rule{
	// node/telemetry: docs/decisions/README.md#2-shared-logging. node/keys: the init container that gives a pod its own brought keys
	// and no other's checks that they are keys.
	"cmd/posnet-operator": {May: []string{"controllers/...", "api/...", "node/telemetry", "node/keys", "node/signals", "node/flagvalue", "node/terminal"}, Never: peerToPeer},
	"cmd/posnet":          {May: []string{"cmd/posnet/..."}, Never: slices.Concat(kubernetes, laboratory)},
	"cmd/posnet/...":      {May: []string{"node/...", "config/monitoring", "internal/..."}, Never: slices.Concat(kubernetes, laboratory)},
	"cmd/posnet-lab":      {May: []string{"cmd/posnet/cli", "cmd/posnet-lab/..."}, Never: kubernetes},
	"cmd/posnet-lab/...":  {May: []string{"cmd/posnet/cli", "node/...", "internal/connection"}, Never: kubernetes},

	"cmd/posnet/internal/nodecmd": {May: []string{"cmd/posnet/...", "node/..."}, Never: slices.Concat(kubernetes, laboratory, databases)},

	"internal/pay/payer": {
		May:   []string{"internal/pay/audience", "internal/pay/outbox", "node/..."},
		Never: commandLine,
	},
	"internal/pay/payroll": {
		May: []string{
			"internal/pay/amounts", "internal/pay/csvtext", "internal/pay/outbox",
			"internal/pay/audience", "internal/pay/payer", "node/...",
		},
		Never: commandLine,
	},
	"internal/pay/cosign": {May: []string{
		"cmd/posnet/cli", "internal/pay/amounts", "internal/pay/payer", "internal/pay/review", "node/...",
		"internal/pay/addressbook", "internal/desk/deskapi", "internal/pay/request",
	}},
	"internal/pay/request": {May: []string{
		"cmd/posnet/cli", "internal/pay/addressbook", "internal/pay/amounts", "internal/pay/payer",
		"internal/pay/audience", "internal/pay/payroll", "internal/pay/review", "node/...",
	}},
	"internal/pay/audience": {May: []string{"node/chain"}},
	"internal/desk/deskapi": {May: []string{"internal/pay/request", "node/chain"}},
	"internal/pay/quorum":   {May: []string{"cmd/posnet/cli", "node/..."}},
	"internal/pay/signing":  {May: []string{"node/keys", "node/textfile"}, Never: commandLine},
	"internal/pay/statedir": {},

	"api/v1alpha1": {Only: kubeTypes},

	"examples/...": {May: []string{"client", "node/chain", "node/httpapi/api", "node/keys"}, Never: servers},
	"client": {Never: servers, May: []string{
		"client/internal/gather", "node/approval", "node/chain", "node/durable", "node/keys", "node/httpapi/api",
		"node/httpapi/client", "node/pause", "node/settlement", "node/terminal", "node/textfile",
	}},

	"client/internal/gather":                {},
	"client/internal/withnode":              {},
	"node/httpapi/client/internal/withnode": {},

	"config/monitoring": {},

	"controllers": {May: []string{
		"controllers/...", "api/...", "node/chain", "node/keys", "node/invitation", "node/tokenfile", "node/httpapi/api",
		"internal/recovery", "internal/archive/progress", "internal/service/delivery",
	}, Sequential: true, Never: peerToPeer},
	"controllers/manager":  {May: []string{"controllers/...", "api/..."}, Never: peerToPeer},
	"controllers/parallel": {},
	"controllers/desired":  {May: []string{"api/...", "node/chain", "node/keys"}, Pure: true, Sequential: true},
	"controllers/policy":   {May: []string{"api/...", "node/chain", "node/keys", "node/httpapi/api"}, Pure: true, Sequential: true},
	"controllers/chainclient": {May: []string{
		"internal/archive/progress", "internal/service/delivery", "node/chain", "node/keys", "node/httpapi/api", "node/httpapi/client",
	}, Never: peerToPeer},

	"controllers/internal/archivepods": {Pure: true, Sequential: true},

	"controllers/internal/apitls": {May: []string{
		"api/...", "controllers/chainclient", "controllers/desired", "controllers/policy",
	}, Sequential: true},

	"controllers/internal/backup": {May: []string{
		"api/...", "controllers/desired", "controllers/internal/companion", "internal/archive/progress", "node/chain",
	}, Sequential: true},
	"controllers/internal/deliveries": {May: []string{
		"api/...", "controllers/desired", "controllers/internal/companion", "controllers/parallel", "internal/service/delivery",
	}, Sequential: true},
	"controllers/internal/clients": {May: []string{
		"api/...", "controllers/desired", "controllers/policy", "node/tokenfile",
	}, Sequential: true},
	"controllers/internal/companion": {May: []string{
		"api/...", "controllers/desired", "controllers/internal/preflight", "node/chain", "node/tokenfile",
	}, Sequential: true},
	"controllers/internal/desks": {May: []string{
		"api/...", "controllers/desired", "controllers/internal/companion", "controllers/policy",
	}, Sequential: true},
	"controllers/internal/continuity": {May: []string{"controllers/policy", "node/chain"}, Sequential: true},
	"controllers/internal/recovering": {May: []string{
		"api/...", "controllers/policy", "internal/recovery", "node/chain", "node/httpapi/api",
	}, Sequential: true},
	"controllers/internal/restoring": {May: []string{"api/...", "controllers/desired", "controllers/policy"}, Sequential: true},
	"controllers/internal/preflight": {May: []string{"controllers/desired", "node/chain", "node/keys", "node/tokenfile"}, Sequential: true},

	"internal/recovery": {May: []string{"node/chain", "node/keys", "node/stake", "node/textfile"}, Integers: true, Sequential: true, Never: servers},

	"internal/connection": {May: []string{"node/chain", "node/textfile", "node/tokenfile"}, Never: servers},

	"internal/service/delivery": {Sequential: true, Never: servers},

	"internal/archive": {May: []string{
		"internal/archive/bucket", "internal/archive/progress", "internal/archive/wire", "internal/recovery",
		"node/chain", "node/keys", "node/notary", "node/snapshot", "node/stake",
	}},
	"internal/archive/bucket":   {May: []string{"internal/connection", "node/durable", "node/pause"}},
	"internal/archive/progress": {May: []string{"node/chain", "node/textfile"}, Sequential: true, Never: servers},
	"internal/archive/wire":     {May: []string{"node/chain"}, Sequential: true, Never: servers},
	"internal/archive/writer": {May: []string{
		"internal/archive", "internal/archive/progress", "internal/archive/wire", "node/chain", "node/pause", "node/stake",
		"internal/archive/replay", // in tests
	}},
	"internal/archive/replay": {May: []string{
		"internal/archive", "internal/archive/bucket", "internal/recovery", "node/chain", "node/consensus", "node/durable",
		"node/keys", "node/ledger", "node/replica", "node/signer", "node/snapshot", "node/stake", "node/store",
	}},
	"node/internal/feed": {May: []string{
		"internal/archive/wire", "internal/recovery", "node/chain", "node/httpapi", "node/notary", "node/replica",
		"node/snapshot", "node/store",
		"node/peers", // in tests
	}, Sequential: true},

	"node": {
		May:   []string{"node/...", "internal/recovery", "internal/archive/progress"},
		Never: slices.Concat(kubernetes, databases),
	},
	"node/terminal":     {Sequential: true},
	"node/durable":      {Sequential: true},
	"node/textfile":     {Sequential: true},
	"node/tokenfile":    {May: []string{"node/textfile"}, Sequential: true},
	"node/yamlfile":     {May: []string{"node/textfile"}, Sequential: true},
	"node/flagvalue":    {Sequential: true},
	"node/chain":        {May: []string{"node/textfile"}, Sequential: true},
	"node/cache":        {Sequential: true},
	"node/keys":         {May: []string{"node/cache", "node/textfile", "node/terminal"}},
	"node/invitation":   {May: []string{"node/chain", "node/keys", "node/textfile", "node/yamlfile", "internal/recovery"}, Sequential: true, Never: servers},
	"node/stake":        {May: []string{"node/chain", "node/keys"}, Pure: true, Integers: true, Sequential: true},
	"node/consensus":    {May: []string{"node/chain", "node/keys", "node/stake", "node/stopreason"}, Pure: true, Integers: true, Sequential: true},
	"node/ledger":       {May: []string{"node/chain", "node/keys", "node/stake", "node/ledger/tree"}, Pure: true, Integers: true, Sequential: true},
	"node/ledger/books": {May: []string{"node/chain", "node/keys", "node/stake"}, Integers: true}, // for tests and the simulator
	"node/ledger/tree":  {Pure: true, Integers: true},
	"node/store":        {May: []string{"node/cache", "node/chain", "node/keys", "node/ledger", "node/ledger/tree", "node/wal", "node/volume"}}, // it fills the ledger's port; of wal it needs SyncDir
	"node/approval":     {May: []string{"node/chain", "node/keys", "node/httpapi/api", "node/httpapi/client", "node/settlement", "node/textfile"}, Never: servers},
	"node/settlement":   {May: []string{"node/chain", "node/keys", "node/httpapi/api"}, Never: servers},
	"node/stopreason":   {Pure: true, Integers: true, Sequential: true},
	"node/pause":        {},
	"node/signals":      {},
	"node/volume":       {May: []string{"node/terminal"}, Sequential: true},
	"node/wal":          {May: []string{"node/volume"}, Sequential: true},
	"node/replica": {May: []string{
		"node/chain", "node/keys", "node/stake", "node/consensus", "node/ledger", "node/ledger/tree", "node/mempool",
		"node/notary", "node/signer", "node/store", "node/wal", "node/stopreason", "internal/recovery",
	}, Sequential: true},
	"node/signer":  {May: []string{"node/chain", "node/keys", "node/wal", "node/volume"}},
	"node/mempool": {May: []string{"node/cache", "node/chain", "node/keys", "node/ledger"}},
	"node/gossip": {May: []string{
		"node/gossip/...", "node/chain", "node/keys", "node/invitation", "node/listen", "node/pause", "node/telemetry",
		"node/httpapi/api",
	}},
	"node/listen":  {},
	"node/fetch":   {},
	"node/history": {May: []string{"node/chain", "node/pause", "node/store"}, Sequential: true},
	"node/pruning": {May: []string{
		"node/pause", "node/volume", "node/replica", "node/store", "node/telemetry", "node/chain", "internal/archive/progress",
		"node/snapshot", "node/ledger/tree", // in tests
	}, Sequential: true},
	"node/query": {May: []string{
		"node/chain", "node/keys", "node/stake", "node/staking", "node/ledger", "node/ledger/tree", "node/store", "node/history", "node/mempool", "node/gossip",
		"node/notary", "node/consensus", "node/replica", "node/entries", "node/httpapi", "node/httpapi/api",
	}},
	"node/join": {May: []string{
		"node/chain", "node/gossip", "node/ledger", "node/pause", "node/replica", "node/snapshot", "node/store", "node/telemetry",
		"internal/recovery",
	}},
	"node/peers": {Sequential: true, May: []string{
		"node/catchup", "node/chain", "node/gossip", "node/ledger", "node/mempool", "node/pause", "node/replica", "node/snapshot",
		"node/stake", "node/store",
	}},
	"node/measure": {Sequential: true, May: []string{
		"node/chain", "node/consensus", "node/gossip", "node/httpapi/api", "node/ledger", "node/mempool", "node/replica", "node/signer",
		"node/staking", "node/store", "node/telemetry",
	}},
	"node/warnings": {Sequential: true, May: []string{
		"node/chain", "node/gossip", "node/httpapi/api", "node/keys", "node/pause", "node/replica", "node/stake", // keys in tests
		"internal/recovery", // in tests
	}},
	"node/httpapi": {May: []string{
		"node/chain", "node/keys", "node/listen", "node/notary", "node/stake", "node/ledger/tree",
		"node/telemetry", "node/tokenfile", "node/httpapi/api", "internal/recovery",
	}},
	"node/httpapi/client": {Never: peerToPeer, May: []string{
		"node/chain", "node/keys", "node/notary", "node/pause", "node/stake", "node/ledger/...", "internal/recovery",
		"node/httpapi/api", "node/terminal", "internal/connection",
	}},
	"node/catchup":  {May: []string{"node/fetch"}},
	"node/snapshot": {May: []string{"node/fetch", "node/chain", "node/keys", "node/stake", "node/consensus", "node/ledger", "node/store", "internal/recovery"}},
	"node/notary":   {May: []string{"node/chain", "node/stake", "internal/recovery"}, Sequential: true, Never: append(peerToPeer, kubernetes...)},
	"node/assets":   {May: []string{"node/chain", "node/httpapi/api"}, Sequential: true, Never: peerToPeer},
	"node/statement": {
		May: []string{"node/assets", "node/chain", "node/httpapi/api", "node/terminal"}, Sequential: true, Never: peerToPeer,
	},
	"node/entries": {
		May:  []string{"node/chain", "node/ledger", "node/httpapi/api"},
		Pure: true, Integers: true, Sequential: true,
	},
	"node/staking": {May: []string{"node/chain", "node/stake", "node/ledger", "node/httpapi/api"}, Pure: true, Integers: true, Sequential: true},
	"node/explorer": {May: []string{
		"node/assets", "node/chain", "node/keys", "node/listen", "node/notary", "node/stake", "node/statement",
		"node/httpapi", "node/httpapi/api", "node/settlement", "internal/recovery",
	}},
	"node/httpapi/api":          {May: []string{"node/chain", "node/notary", "node/stopreason", "internal/recovery"}, Never: peerToPeer}, // generated types; for Echo see neededByStubs
	"node/telemetry":            {May: []string{"node/listen", "node/stopreason", "node/terminal"}},
	"node/sim":                  {May: simulated},
	"node/sim/...":              {May: simulated},
	"node/sim/faults":           {May: simulated, Sequential: true},
	"hack/archtest":             {},
	"hack/archtest/testlist":    {May: []string{"hack/archtest"}},
	"hack/conformance":          {},
	"hack/conformance/godriver": {May: []string{"client", "node/approval", "node/chain", "node/keys", "node/httpapi/api", "node/httpapi/client"}},
	"hack/endurance":            {},
	"hack/manual":               {},
	"hack/released":             {},
	"hack/linearizable":         {},
	"hack/conformance/guards":   {},
	"hack/mutants":              {},
	"hack/namespaces":           {},
	"hack/payers":               {May: []string{"client", "node/chain", "node/keys", "node/httpapi/client"}},
	"hack/testing/...":          {May: []string{"node/...", "cmd/posnet/cli", "internal/connection", "internal/recovery"}}, // only tests import them
	"hack/testing/archivetest":  {May: []string{"node/...", "internal/archive/...", "internal/recovery"}},
	"hack/testing/scenario":     {May: []string{"api/...", "node/chain"}},
	"hack/e2e":                  {May: []string{"..."}},
	"hack/e2e/...":              {May: []string{"..."}},

	"node/gossip/internal/address":   {May: []string{"node/listen"}},
	"node/gossip/internal/deadline":  {},
	"node/gossip/internal/peerid":    {May: []string{"node/chain"}},
	"node/gossip/internal/admission": {May: []string{"node/chain", "node/listen", "node/gossip/internal/address", "node/gossip/internal/peerid"}},
	"node/gossip/internal/relay": {May: []string{
		"node/chain", "node/listen", "node/gossip/internal/address", "node/gossip/internal/admission",
		"node/gossip/internal/deadline", "node/gossip/internal/peerid",
	}},
}

// simulated is the real parts that the deterministic world drives: everything but what wires, serves and watches them.
var simulated = []string{
	"node/sim/...", "node/chain", "node/keys", "node/stake", "node/consensus", "node/ledger/...", "node/store", "node/wal",
	"node/signer", "node/mempool", "node/gossip", "node/catchup", "node/replica", "internal/recovery",
}

// pureImports is what a pure package may import directly, besides the module's own packages of its rule. A path that ends
// in "/" is a prefix.
var pureImports = []string{
	"bytes", "cmp", "crypto/sha256", "encoding/base64", "encoding/binary", "encoding/hex", "encoding/json", "errors", "fmt",
	"iter", "maps", "math", "math/big", "math/bits", "slices", "sort", "strconv", "strings", "embed", "text/template",
	"unicode", "unicode/utf8",
	// Shapes of Kubernetes objects, for what is pure in the operator.
	"k8s.io/api/", "k8s.io/apimachinery/pkg/api/resource", "k8s.io/apimachinery/pkg/apis/meta/v1",
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured", "k8s.io/apimachinery/pkg/labels",
	"k8s.io/apimachinery/pkg/runtime", "k8s.io/apimachinery/pkg/runtime/schema", "k8s.io/apimachinery/pkg/types",
	"k8s.io/apimachinery/pkg/util/intstr", "k8s.io/client-go/applyconfigurations/", "k8s.io/utils/ptr", "sigs.k8s.io/yaml",
	"github.com/prometheus-operator/prometheus-operator/pkg/apis/monitoring/", "sigs.k8s.io/gateway-api/apis/",
}

// impureFunctions are beginnings of names of functions, in packages that pure ones may import, that read or write the disk,
// the terminal, the clock or a random source.
var impureFunctions = map[string][]string{
	Module + "/node/keys":                  {"Generate", "Load", "Save", "Read"},
	"k8s.io/apimachinery/pkg/apis/meta/v1": {"Now"},
	"text/template":                        {"ParseFiles", "ParseGlob"},
	"fmt":                                  {"Print", "Scan"},
}
