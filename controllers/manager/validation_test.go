package manager_test

import (
	"strings"
	"testing"
)

// The API server refuses what could not work, each with a message that explains it.
func TestClusterRefusesSpecsThatCannotWork(t *testing.T) {
	t.Parallel()
	c := onCluster(t)
	accounts := `accounts: [pos1` + strings.Repeat("q", 58) + `]`
	for name, x := range map[string]struct{ name, spec, want string }{
		"a name that makes names too long":   {strings.Repeat("n", 41), `{}`, "at most 40 characters"},
		"a name no service can have":         {"1st", `{}`, "starts with a letter"},
		"no validator":                       {"a", `{validators: {replicas: 0}}`, "set spec.stopped"},
		"too many validators":                {"a", `{validators: {replicas: 201}}`, "less than or equal to 200"},
		"joining with a faucet":              {"a", `{join: {invitation: a}, faucet: {enabled: true}}`, "join excludes"},
		"joining with a chain ID":            {"a", `{join: {invitation: a}, chainID: b}`, "join excludes"},
		"an invitation named as the genesis": {"a", `{join: {invitation: a-genesis}}`, "another name"},
		"node ports without a host":          {"a", `{peering: {type: NodePort}}`, "host is required"},
		"one host for two load balancers":    {"a", `{peering: {type: LoadBalancer, host: a.example}}`, "needs {ordinal}"},
		"a host with a port":                 {"a", `{peering: {type: NodePort, host: "10.0.0.1:8010"}}`, "spec.peering.host"},
		"a traffic policy for ClusterIP":     {"a", `{service: {externalTrafficPolicy: Local}}`, "needs type NodePort or LoadBalancer"},
		"an unknown traffic policy":          {"a", `{peering: {type: LoadBalancer, externalTrafficPolicy: Near}}`, "Unsupported value"},
		"local node ports on one host":       {"a", `{peering: {type: NodePort, host: a.example, externalTrafficPolicy: Local}}`, "Local needs {ordinal}"},
		"source ranges for node ports":       {"a", `{service: {type: NodePort, loadBalancerSourceRanges: [10.0.0.0/8]}}`, "need type LoadBalancer"},
		"an address as a source range":       {"a", `{peering: {type: LoadBalancer, loadBalancerSourceRanges: [10.0.0.1]}}`, "cidr"},
		"an empty list of source ranges":     {"a", `{service: {type: LoadBalancer, loadBalancerSourceRanges: []}}`, "at least 1"},
		"a client that selects nothing":      {"a", `{networkPolicy: {apiFrom: [{}]}}`, "set either ipBlock"},
		"a tag in the repository":            {"a", `{image: {repository: "posnet:v1"}}`, "belongs in spec.image.tag"},
		"a digest without its digits":        {"a", `{image: {repository: posnet@sha256, tag: v1}}`, "64 digits"},
		"a metric by its name in Datadog":    {"a", `{telemetry: {datadog: {extraMetrics: [posnet.peers]}}}`, "should match"},
		"a short fingerprint":                {"a", `{recovery: {configMap: a, fingerprint: 0123abcd}}`, "spec.recovery.fingerprint"},
		"a verification without a key":       {"a", `{backup: {claimName: a, recipients: [age1` + strings.Repeat("q", 58) + `], verify: {}}}`, "identitySecret"},
		"a desk without accounts":            {"a", `{desks: [{name: a}]}`, "spec.desks[0].accounts"},
		"a long name of a desk":              {"a", `{desks: [{name: ` + strings.Repeat("d", 18) + `, ` + accounts + `}]}`, "spec.desks[0].name"},
		"a desk for many hosts":              {"a", `{desks: [{name: a, ` + accounts + `, ingress: {host: "*.example.com"}}]}`, "wildcard"},
		"an empty name of the tokens":        {"a", `{api: {tokenSecret: ""}}`, "without tokens"},
		"an owner in capitals":               {"a", `{owner: ACME}`, "spec.owner"},
		"an address as a guest":              {"a", `{guests: [pos1x]}`, "spec.guests[0]"},
		"two lines in an account's name":     {"a", `{accountNames: [{address: pos1` + strings.Repeat("q", 58) + `, name: "a\nb"}]}`, "spec.accountNames[0].name"},
		"no stake at all":                    {"a", `{validators: {stake: "0"}}`, "at least one validator needs stake"},
		"a fraction without quotes":          {"a", `{validators: {stake: 0.5}}`, "must be of type integer,string"},
		"a word as a resource":               {"a", `{resources: {limits: {cpu: lots}}}`, "spec.resources.limits.cpu"},
		"an exponent with a fraction":        {"a", `{resources: {limits: {cpu: "1e1.5"}}}`, "should match"},
		"a boolean as a resource":            {"a", `{resources: {limits: {cpu: true}}}`, "spec.resources.limits.cpu"},
		"a list as a resource":               {"a", `{resources: {limits: {cpu: [1]}}}`, "spec.resources.limits.cpu"},
		"an empty list as a resource":        {"a", `{resources: {limits: {cpu: []}}}`, "spec.resources.limits.cpu"},
		"an object as a resource":            {"a", `{resources: {requests: {cpu: {max: 1}}}}`, "spec.resources.requests.cpu"},
		"an empty object as a resource":      {"a", `{resources: {requests: {cpu: {}}}}`, "spec.resources.requests.cpu"},
		"a negative number as stake":         {"a", `{validators: {stake: -5}}`, "at least 0"},
		"a negative stake":                   {"a", `{validators: {stake: "-5"}}`, "should match"},
		"an amount with seven decimals":      {"a", `{treasury: {balance: "0.0000001"}}`, "should match"},
		"fewer at most than at least":        {"a", `{params: {minTxs: 5, maxTxs: 2}}`, "maxTxs must be at least minTxs"},
		"a delay that would move arcs":       {"a", `{params: {setDelay: 1}}`, "greater than or equal to 2"},
		"a timeout of nothing":               {"a", `{params: {timeouts: {propose: 1ms}}}`, "timeouts.propose is from 10ms"},
		"validators without stake":           {"a", `{params: {staking: {minStake: "0"}}}`, "minStake is more than 0"},
		"stake that never comes back":        {"a", `{params: {staking: {unbonding: 9000h}}}`, "unbonding is from 1ms to 2160h"},
		"an address that is none":            {"a", `{allocations: [{address: pos1x, balance: "1"}]}`, "should match"},
		"a chain with a strange name":        {"a", `{chainID: "My Chain"}`, "should match"},
		"an access mode that shares disks":   {"a", `{storage: {accessMode: ReadWriteMany}}`, "Unsupported value"},
		"growth to less than there is":       {"a", `{storage: {size: 20Gi, maxSize: 10Gi}}`, "maxSize must be at least storage.size"},
		"growth to less than the default":    {"a", `{storage: {maxSize: 5Gi}}`, "maxSize must be at least storage.size"},
		"a history of a few blocks":          {"a", `{storage: {keepBlocks: 99}}`, "greater than or equal to 100"},
		"a field that does not exist":        {"a", `{validator: {}}`, "field not declared in schema"},
		"an override of one ordinal, twice":  {"a", `{validators: {overrides: [{ordinal: 1, stake: "1"}, {ordinal: 1, stake: "2"}]}}`, "duplicate"},
	} {
		err := c.declare(x.name, x.spec)
		if err == nil || !strings.Contains(err.Error(), x.want) {
			t.Errorf("%s: the API server answers %v, want %q", name, err, x.want)
		}
	}
}

func TestClusterAcceptsUncommonSpecsThatWork(t *testing.T) {
	t.Parallel()
	c := onCluster(t)
	digits := strings.Repeat("ab", 32)
	for name, spec := range map[string]string{
		"tag-beside-digest":   `{image: {repository: "posnet:v1", tag: "sha256:` + digits + `"}}`,
		"digest-in-two-parts": `{image: {repository: "registry.example:5000/posnet@sha256", tag: ` + digits + `}}`,
		"tag-and-digest":      `{image: {tag: "v1.2.0@sha256:` + digits + `"}}`,
		"one-local-node-port": `{peering: {type: NodePort, pods: 1, host: a.example, externalTrafficPolicy: Local}}`,
		"local-load-balancer": `{service: {type: LoadBalancer, externalTrafficPolicy: Local}}`,
		"private-with-guest":  `{private: true, guests: [12D3KooWBtg3aaRMjxwedh83aGiUkwSxDwUZkzuJcfaqUmo7R3pq]}`,
		"named-account":       `{accountNames: [{address: pos1` + strings.Repeat("q", 58) + `, name: "Müller & Söhne #2"}]}`,
		"extra-metrics":       `{telemetry: {datadog: {extraMetrics: [posnet_http_requests_total]}}}`,
	} {
		if err := c.declare(name, spec); err != nil {
			t.Errorf("%s: the API server answers %v", name, err)
		}
	}
}
