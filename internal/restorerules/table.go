// Package restorerules has what the kubectl plugin and the operator must agree on when a network is saved, rehearsed or
// restored: the treatment of each field of the spec, and the number of empty blocks that they advise.
//
// It takes a spec as decoded JSON, because the plugin must not link the types of Kubernetes.
package restorerules

// Rule says what save, rehearsal and restore do with some fields. By default, all three keep them as they are.
type Rule struct {
	// Paths lead through every element of a list on their way. One that ends with ".*" also covers all fields below it.
	Paths []string

	// Names is the kind of the object that the field names. Save stores a Secret or ConfigMap, and reports any other.
	Names string
	// Optional means that the owner may delete that object once the operator has used it.
	Optional bool

	Rehearsal InRehearsal
	Restore   InRestore
}

// InRehearsal is what a rehearsal does with a field, and with all fields below it.
type InRehearsal int

const (
	// Kept fields are as in a restore.
	Kept InRehearsal = iota
	// Removed fields would reach the outside, or be reached from there. The plugin leaves them out, and the operator
	// ignores them.
	Removed
	// Withheld fields have credentials of the real network. The plugin leaves them out, but the owner may set others.
	Withheld
	// WithoutPeers is for variables. Both leave out those that would connect a node to the real chain.
	WithoutPeers
	// Unmonitored fields stay, because a change would restart pods. The operator renders nothing for them.
	Unmonitored
)

// InRestore is what a restore from the continuous backup does with a field, and with all fields below it.
type InRestore int

const (
	// AsSaved fields come back unchanged.
	AsSaved InRestore = iota
	// Cleared fields describe a moment in the life of the lost network. A change of them outdates no saved file.
	Cleared
	// ReachesArchive fields of spec.backup come back, and are also copied to spec.restore.
	ReachesArchive
	// Computed fields depend on more than the saved spec, as the comment of their rule says.
	Computed
)

const (
	secret    = "Secret"
	configMap = "ConfigMap"
	claim     = "PersistentVolumeClaim"
	account   = "ServiceAccount"
)

// Table has every field of the spec once. A test compares it with the CRD.
var Table = []Rule{
	// The chain.
	{Paths: []string{
		"accountNames.address", "accountNames.name", "allocations.address", "allocations.balance", "chainID",
		"faucet.balance", "faucet.enabled", "initialProtocol", "owner", "treasury.balance", "upgrade.height",
		"upgrade.version", "watchedAccounts",
	}},
	{Paths: in("params", "authority", "blockReward", "clockDrift", "evidenceMaxAge", "maxBytes", "maxIdle", "maxTxs")},
	{Paths: in("params", "minFee", "minTxs", "setDelay", "slashPermille", "staking.*", "timeouts.*")},
	{Paths: []string{"paused", "stopped"}, Restore: Cleared},
	// It is set if the saved genesis was private.
	{Paths: []string{"private"}, Restore: Computed},
	// They name the newest records.
	{Paths: []string{"recovery.configMap"}, Names: configMap, Optional: true, Restore: Computed},
	{Paths: []string{"recovery.fingerprint"}, Restore: Computed},

	// The validators and their pods.
	{Paths: in("validators", "overrides.ordinal", "overrides.stake", "replaceLostAfter", "replicas", "stake", "stakePolicy")},
	// It is removed unless the Secret has new keys.
	{Paths: []string{"validators.keysSecretRef.name"}, Names: secret, Restore: Computed},
	{Paths: []string{"logLevel", "metadata.annotations", "metadata.labels", "resources.*"}},
	{Paths: in("scheduling", "affinity.*", "nodeSelector", "tolerations.*", "topologySpread.*")},
	{Paths: in("scheduling", "priorityClassName", "runtimeClassName", "schedulerName")},
	{Paths: in("storage", "accessMode", "archives", "keepBlocks", "maxSize", "retention", "size", "storageClassName")},
	{Paths: in("image", "pullPolicy", "repository", "tag")},
	{Paths: []string{"image.pullSecrets"}, Names: secret},
	{Paths: in("podTemplate", "annotations", "labels", "shutdownDelaySeconds", "env.name", "env.value")},
	{Paths: []string{"podTemplate.env"}, Rehearsal: WithoutPeers},
	{Paths: []string{"podTemplate.serviceAccountName"}, Names: account},
	{Paths: in("telemetry.datadog", "enabled", "env", "extraMetrics", "service", "version"), Rehearsal: Unmonitored},

	// Peers and clients. A rehearsal needs the recovery records of the invitation, whose peers the operator leaves out.
	{Paths: []string{"join.invitation"}, Names: configMap, Optional: true},
	{Paths: []string{"guests", "peering.*", "service.*", "api.ingress"}, Rehearsal: Removed},
	{Paths: in("networkPolicy", "apiFrom.*", "egress.peers.*", "enabled", "metricsFrom.*")},
	{Paths: in("api", "corsOrigins", "requestsPerSecond", "requireToken", "streams", "trustedProxies")},
	{Paths: in("api.clients", "name", "overlapSeconds", "readOnly", "rotation")},
	{Paths: in("api.ingress", "annotations", "className", "host")},
	{Paths: []string{"api.ingress.tlsSecretName"}, Names: secret},
	{Paths: in("api", "tlsSecret", "tokenSecret"), Names: secret, Rehearsal: Withheld},
	{Paths: []string{"api.allowHTTP"}, Rehearsal: Withheld},

	// The backup.
	{Paths: []string{"backup"}, Rehearsal: Removed},
	{Paths: in("backup", "endpoint", "region", "url"), Restore: ReachesArchive},
	{Paths: in("backup.podTemplate", "annotations", "env.*", "labels"), Restore: ReachesArchive},
	{Paths: []string{"backup.caConfigMap"}, Names: configMap, Restore: ReachesArchive},
	{Paths: []string{"backup.claimName"}, Names: claim, Restore: ReachesArchive},
	// They come back, and spec.restore uses them unless the person has other credentials.
	{Paths: []string{"backup.credentialsSecret"}, Names: secret, Restore: Computed},
	{Paths: []string{"backup.serviceAccountName"}, Names: account, Restore: Computed},
	{Paths: in("backup", "otherChains", "podTemplate.resources.*", "recipients", "unencrypted")},
	{Paths: in("backup.verify", "resources.*", "schedule", "since", "storage.*")},
	{Paths: []string{"backup.verify.identitySecret"}, Names: secret},

	// Desks.
	{Paths: in("desks", "ingress", "service.*", "url", "webhook"), Rehearsal: Removed},
	{Paths: in("desks", "accounts", "name", "storage.*", "webhook.format")},
	{Paths: in("desks.ingress", "annotations", "className", "host")},
	{Paths: companionTemplate("desks")},
	{Paths: []string{"desks.addressBookConfigMap"}, Names: configMap},
	{Paths: in("desks", "ingress.tlsSecretName", "webhook.urlSecret"), Names: secret},
	{Paths: []string{"desks.tokenSecret"}, Names: secret, Rehearsal: Withheld},

	// Exports and webhooks.
	{Paths: []string{"exports", "webhooks"}, Rehearsal: Removed},
	{Paths: in("exports", "accounts", "databaseKey", "from", "name", "schema")},
	{Paths: companionTemplate("exports")},
	{Paths: in("exports", "caSecret", "databaseSecret"), Names: secret},
	{Paths: in("webhooks", "accounts", "assets", "name", "onLoss", "skip", "storage.*", "undone", "url")},
	{Paths: companionTemplate("webhooks")},
	{Paths: in("webhooks", "caSecret", "signingSecret"), Names: secret},
	{Paths: []string{"exports.serviceAccountName", "webhooks.serviceAccountName"}, Names: account},
	// Without a value, it gets the block at which the saved webhook began.
	{Paths: []string{"webhooks.from"}, Restore: Computed},

	// An earlier restore. Save leaves out the objects that only it names, because they have the key of the backup.
	{Paths: []string{"restore"}, Restore: Cleared},
	{Paths: in("restore", "before", "endpoint", "genesisHash", "region", "rehearsal", "since", "trustHash", "url")},
	{Paths: in("restore", "podTemplate.*", "resources.*")},
	{Paths: []string{"restore.caConfigMap"}, Names: configMap},
	{Paths: []string{"restore.claimName"}, Names: claim},
	{Paths: in("restore", "credentialsSecret", "identitySecret"), Names: secret},
	{Paths: []string{"restore.serviceAccountName"}, Names: account},
}

// in returns the paths of some fields of a parent.
func in(parent string, fields ...string) (paths []string) {
	for _, field := range fields {
		paths = append(paths, parent+"."+field)
	}
	return paths
}

func companionTemplate(parent string) []string {
	return in(parent+".podTemplate", "annotations", "env.name", "env.value", "labels", "resources.*")
}
