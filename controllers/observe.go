package controllers

import (
	"bytes"
	"cmp"
	"context"
	"encoding/json"
	"fmt"
	"maps"
	"reflect"
	"slices"
	"strings"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/parallel"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/invitation"
	"github.com/posnet/posnet/node/keys"
)

// observation is what one reconcile has found about a network. Only [pass.observe] writes it; other steps replace it by a changed copy.
type observation struct {
	net       *v1alpha1.PoSNetwork
	set       *appsv1.StatefulSet             // nil: none yet
	templates desired.Templates               // that set has recorded
	pods      []*podView                      // of this network's StatefulSet, by ordinal
	claims    []*corev1.PersistentVolumeClaim // including those of pods that were scaled away
	refusal   refusal                         // of pods of that set
	genesis   *storedGenesis                  // nil: none stored
	chain     *chainView                      // nil: no node with a chain answers
	peering   map[int32]*corev1.Service       // by ordinal

	invitation         *invitation.Invitation // for this chain; nil: none
	invitationProblems problems               // with the ConfigMap that spec.join names
	foreignGenesis     bool                   // without spec.join, the genesis is that of another network
	treasury           chain.Address          // the account that bonds the declared stake; zero: not known

	// On a chain of version 2 of the protocol.
	params      *chain.Params
	account     *chainclient.Account // of the treasury; nil: not known
	treasuryKey *keys.PrivateKey     // nil: the operator changes no stake
	apiToken    string               // for the API of the nodes; empty if it asks for none
}

// storedGenesis is a genesis and the ConfigMap that holds it.
type storedGenesis struct {
	*chain.Genesis
	configMap *corev1.ConfigMap
}

// hash is empty without a genesis.
func (g *storedGenesis) hash() string {
	if g == nil {
		return ""
	}
	return g.Hash().String()
}

// chainView is the chain as seen by the most advanced node.
type chainView struct {
	status     chainclient.Status
	validators chainclient.Validators
	host       string // of the node that answered; empty: it is an earlier answer
	protocol   uint64 // the version that it has
	halted     bool   // work is due and the height does not change
}

// allRunning reports whether every wanted pod runs, so that only the nodes are waited for.
func (o *observation) allRunning(wanted int32) bool {
	return len(o.pods) >= int(wanted) && all(o.pods, (*podView).running)
}

// withGenesis are the pods whose nodes report a genesis.
func (o *observation) withGenesis() []*podView {
	return filter(o.pods, func(v *podView) bool { return v.node != nil && v.node.GenesisHash != "" })
}

// ordinals are those of the pods that match.
func (o *observation) ordinals(matches func(*podView) bool) (list []int32) {
	for _, v := range filter(o.pods, matches) {
		list = append(list, v.ordinal)
	}
	return list
}

// filter is a new list of the elements that match.
func filter[T any](list []T, matches func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(list), func(one T) bool { return !matches(one) })
}

// all reports whether there are elements, and each matches.
func all[T any](list []T, matches func(T) bool) bool {
	return len(list) > 0 && len(filter(list, matches)) == len(list)
}

// find is the first element that matches; the zero value if none does.
func find[T any](list []T, matches func(T) bool) (found T) {
	if i := slices.IndexFunc(list, matches); i >= 0 {
		found = list[i]
	}
	return found
}

// validator is what the chain has of a registered validator; the zero value for any other address.
func (o *observation) validator(a chain.Address) chainclient.Validator {
	if o.chain == nil {
		return chainclient.Validator{}
	}
	return find(o.chain.validators.Validators, func(v chainclient.Validator) bool { return v.Address == a })
}

func (o *observation) claim(ordinal int32) *corev1.PersistentVolumeClaim {
	name := desired.ClaimName(o.net.Name, ordinal)
	return find(o.claims, func(c *corev1.PersistentVolumeClaim) bool { return c.Name == name })
}

func (o *observation) pod(ordinal int32) *podView {
	return find(o.pods, func(v *podView) bool { return v.ordinal == ordinal })
}

// answeredAddress is the validator address that the node of an ordinal reports.
func (o *observation) answeredAddress(ordinal int32) (a chain.Address, ok bool) {
	if v := o.pod(ordinal); v != nil && v.node != nil && !v.node.Address.IsZero() {
		return v.node.Address, true
	}
	return chain.Address{}, false
}

// address is the validator address of an ordinal: from its node, else from its volume claim, else from status.
func (o *observation) address(ordinal int32) (a chain.Address, ok bool) {
	if a, ok = o.answeredAddress(ordinal); ok {
		return a, true
	}
	if c := o.claim(ordinal); c != nil {
		if a, err := chain.ParseAddress(c.Annotations[desired.AddressAnnotation]); err == nil {
			return a, true
		}
	}
	if o.pod(ordinal) == nil {
		return chain.Address{}, false // no volume is known to have the recorded keys
	}
	a, err := chain.ParseAddress(o.recorded(ordinal).Address)
	return a, err == nil
}

// recorded is what the last status has about an ordinal.
func (o *observation) recorded(ordinal int32) v1alpha1.ValidatorStatus {
	return find(o.net.Status.Validators, func(v v1alpha1.ValidatorStatus) bool { return v.Ordinal == ordinal })
}

// observe reads everything that decisions need: from caches, except the genesis and the invitation.
// With an error it keeps what it has read before.
func (p *pass) observe(ctx context.Context) error {
	defer func() { p.d.templates = p.o.templates }()
	r := p.r
	for _, step := range []func(context.Context, *observation) error{
		r.observeSet, r.observePulls, r.observeRefusal, r.observeClaims, r.observePeering, r.observeGenesis,
		r.queryNodes, r.observeInvitation, r.queryChain, r.queryTreasury,
	} {
		if err := step(ctx, p.o); err != nil {
			return err
		}
	}
	return nil
}

// read reads an object of the network; found is false if there is none.
func read(ctx context.Context, from client.Reader, n *v1alpha1.PoSNetwork, name string, into client.Object) (found bool, err error) {
	err = from.Get(ctx, client.ObjectKey{Namespace: n.Namespace, Name: name}, into)
	if client.IgnoreNotFound(err) != nil {
		return false, fmt.Errorf("get %T %s: %w", into, name, err)
	}
	return err == nil, nil
}

func (r *Reconciler) observeSet(ctx context.Context, o *observation) error {
	n := o.net
	set := &appsv1.StatefulSet{}
	if found, err := read(ctx, r.Client, n, n.Name, set); err != nil || !found || !owns(n, set) {
		return err
	}
	o.set, o.templates = set, desired.TemplatesOf(set)
	m, now := r.memoryOf(n), r.Now()
	if *set.Spec.Replicas == 0 { // the next pods replace no others
		clear(m.pods)
	}
	var pods corev1.PodList
	if err := r.Client.List(ctx, &pods, client.InNamespace(n.Namespace), client.MatchingLabels(desired.SelectorLabels(n.Name))); err != nil {
		return fmt.Errorf("list pods: %w", err)
	}
	for _, pod := range pods.Items {
		// Labels can be copied; the controller reference is set by UID.
		if ordinal, ok := desired.Ordinal(n.Name, pod.Name); ok && metav1.IsControlledBy(&pod, set) {
			revision := pod.Labels[appsv1.ControllerRevisionHashLabelKey]
			o.pods = append(o.pods, &podView{ordinal: ordinal, pod: &pod, revision: revision, previous: m.recordPod(ordinal, pod.UID, revision, now)})
		}
	}
	slices.SortFunc(o.pods, func(a, b *podView) int { return int(a.ordinal - b.ordinal) })
	return nil
}

// observePulls looks for the reason why images cannot be pulled.
func (r *Reconciler) observePulls(ctx context.Context, o *observation) (err error) {
	for _, v := range o.pods {
		if strings.HasPrefix(v.failureReason(), imagePullBackOff) && err == nil {
			v.pullFailure, _, err = r.lastWarning(ctx, o.net.Namespace, v.pod.UID, "Failed")
		}
	}
	return err
}

// refusal is why the API server refuses to create missing pods, such as a quota.
type refusal struct {
	why string // empty: it does not, or no pod is missing
	now bool   // it has refused one since they are missing
}

// observeRefusal looks for the reason once pods have been missing for a while.
func (r *Reconciler) observeRefusal(ctx context.Context, o *observation) error {
	m, now := r.memoryOf(o.net), r.Now()
	switch {
	case o.set == nil || len(o.pods) >= int(*o.set.Spec.Replicas):
		m.missingSince = time.Time{}
	case m.missingSince.IsZero():
		m.missingSince = now
	case now.Sub(m.missingSince) >= creationTimeout:
		why, at, err := r.lastWarning(ctx, o.net.Namespace, o.set.UID, failedCreate)
		o.refusal = refusal{why, at.After(m.missingSince.Add(-creationTimeout))}
		return err
	}
	return nil
}

// owns reports whether an object belongs to the network: by its controller, or by its labels after a restore from a backup.
func owns(n *v1alpha1.PoSNetwork, o client.Object) bool {
	if owner := metav1.GetControllerOfNoCopy(o); owner != nil {
		return owner.UID == n.UID
	}
	return o.GetLabels()[desired.ManagedByLabel] == desired.ManagedBy && o.GetLabels()[desired.NetworkLabel] == n.Name
}

// refuseForeign refuses an object of another owner.
func refuseForeign(n *v1alpha1.PoSNetwork, o client.Object) error {
	if owner := metav1.GetControllerOfNoCopy(o); owner == nil || owner.UID == n.UID {
		return nil
	}
	return foreign(o)
}

// foreign is the problem of an object that belongs to something else. That of an earlier network of the same name may take minutes to be
// deleted: a cloud removes its load balancer first.
func foreign(o client.Object) error {
	if o.GetDeletionTimestamp() != nil {
		return &blockedError{earlierOwner(o)}
	}
	return blocked(v1alpha1.ReasonConflict, "%s exists and does not belong to this network: rename or delete one of them", objectName(o))
}

func earlierOwner(o client.Object) policy.Problem {
	return policy.Problem{Reason: v1alpha1.ReasonWaitingForDeletion, Message: objectName(o) + " of an earlier owner is still being deleted", Passes: true}
}

// objectName is the kind and the name of an object, such as "Service web-api".
func objectName(o client.Object) string {
	return reflect.TypeOf(o).Elem().Name() + " " + o.GetName()
}

// observeClaims lists the volume claims of all validators, including those that were scaled away.
func (r *Reconciler) observeClaims(ctx context.Context, o *observation) error {
	var claims corev1.PersistentVolumeClaimList
	mine := client.MatchingLabels{desired.NetworkLabel: o.net.Name}
	if err := r.Client.List(ctx, &claims, client.InNamespace(o.net.Namespace), mine); err != nil {
		return fmt.Errorf("list volume claims: %w", err)
	}
	for _, c := range claims.Items {
		if _, ok := desired.ClaimOrdinal(o.net.Name, c.Name); ok {
			o.claims = append(o.claims, &c)
		}
	}
	slices.SortFunc(o.claims, func(a, b *corev1.PersistentVolumeClaim) int { return strings.Compare(a.Name, b.Name) })
	return nil
}

func bound(c *corev1.PersistentVolumeClaim) bool {
	return c != nil && c.Status.Phase == corev1.ClaimBound
}

// observeGenesis reads the genesis from the API server: a stale cache could lead to a second ceremony.
func (r *Reconciler) observeGenesis(ctx context.Context, o *observation) error {
	stored := &corev1.ConfigMap{}
	if found, err := read(ctx, r.Reader, o.net, desired.GenesisName(o.net.Name), stored); err != nil || !found {
		return err
	}
	if err := refuseForeign(o.net, stored); err != nil {
		return err
	}
	file := []byte(stored.Data[desired.GenesisFile])
	g, err := chain.ParseGenesis(file)
	if err == nil { // pods of an older image read plain JSON only, with amounts as numbers
		err = json.Unmarshal(file, new(chain.Genesis))
	}
	if err != nil {
		return blocked(v1alpha1.ReasonGenesisInvalid,
			"ConfigMap %s holds no valid genesis: %v; delete it, and it is restored from a node that has the right one", stored.Name, err)
	}
	o.genesis = &storedGenesis{g, stored}
	return nil
}

// queryNodes asks every running pod for its identity and state. Pods without an answer keep a nil node.
func (r *Reconciler) queryNodes(ctx context.Context, o *observation) error {
	running := filter(o.pods, (*podView).running)
	answers := parallel.Map(running, func(v *podView) *chainclient.Node {
		node, err := r.Nodes.Node(ctx, v.pod.Status.PodIP)
		if err != nil || node.Ordinal != uint64(v.ordinal) { // another pod may have got the address
			nodeErrors.Inc()
			return nil
		}
		return &node
	})
	for i, v := range running {
		v.node = answers[i]
	}
	return nil
}

// queryChain asks the most advanced node about the chain, and up to two others if it does not answer.
func (r *Reconciler) queryChain(ctx context.Context, o *observation) error {
	best := filter(o.withGenesis(), func(v *podView) bool { return v.node.State != policy.StateStopped && !o.stillJoins(v) })
	slices.SortStableFunc(best, func(a, b *podView) int { return cmp.Compare(b.node.Height, a.node.Height) })
	for _, v := range best[:min(3, len(best))] {
		status, err := r.Nodes.Status(ctx, v.pod.Status.PodIP)
		if !answered(err) {
			continue
		}
		if validators, err := r.Nodes.Validators(ctx, v.pod.Status.PodIP); answered(err) {
			o.chain = &chainView{status: status, validators: validators, host: v.pod.Status.PodIP, protocol: o.chainProtocol()}
			r.recordChain(o.net, o.chain)
			return nil
		}
	}
	o.chain = r.recentChain(o.net)
	return nil
}

func (g *storedGenesis) hasValidator(a chain.Address) bool {
	return slices.ContainsFunc(g.Validators, func(v chain.GenesisValidator) bool { return v.Address == a })
}

// readTreasuryKey reads the key of the treasury. That of a network that joins is whichever its Secret holds.
func (r *Reconciler) readTreasuryKey(ctx context.Context, o *observation) error {
	joins := o.net.Spec.Join != nil
	if !joins && !o.enforcesStake() {
		return nil
	}
	stored, err := r.secretNamed(ctx, o.net, desired.TreasuryName(o.net.Name))
	if err != nil || stored == nil {
		return err
	}
	// checkAccounts reports an invalid key, or another.
	if key, err := keys.ParsePrivatePEM(stored.Data[desired.AccountKey]); err == nil && (joins || chain.Address(key.Public()) == o.treasury) {
		if o.treasury = key.Public(); o.enforcesStake() {
			o.treasuryKey = &key
		}
	}
	return nil
}

// queryTreasury reads the account of the treasury, on chains where stake can be unbonded.
func (r *Reconciler) queryTreasury(ctx context.Context, o *observation) error {
	if o.net.Spec.Join == nil && o.genesis != nil && len(o.genesis.Bonds) > 0 {
		o.treasury = o.genesis.Bonds[0].Staker // as in every genesis from a ceremony
	}
	if o.genesis == nil || o.chain == nil || o.chainProtocol() < 2 {
		return nil
	}
	if err := r.readTreasuryKey(ctx, o); err != nil || o.treasury.IsZero() {
		return err
	}
	if name := o.net.Spec.API.TokenSecret; name != "" { // if it is missing, events of the pods report that
		tokens := &corev1.Secret{}
		if _, err := read(ctx, r.Reader, o.net, name, tokens); err != nil {
			return err
		}
		first, _, _ := strings.Cut(strings.TrimSpace(string(tokens.Data[desired.TokenKey])), "\n")
		o.apiToken = strings.TrimSpace(first)
	}
	if o.chain.host == "" {
		return nil
	}
	params, paramsErr := r.Nodes.Params(ctx, o.chain.host)
	account, accountErr := r.Nodes.Account(ctx, o.chain.host, o.apiToken, o.treasury)
	if answered(cmp.Or(paramsErr, accountErr)) { // else the next reconcile asks again
		o.params, o.account = params, account
		r.queryUnlisted(ctx, o)
	}
	return nil
}

// queryUnlisted asks for validators of the pods and of the treasury that a full list lacks, since others have registered thousands.
func (r *Reconciler) queryUnlisted(ctx context.Context, o *observation) {
	if !o.chain.validators.Full {
		return
	}
	missing := maps.Clone(o.account.Bonds)
	for _, v := range o.pods {
		if a, ok := o.address(v.ordinal); ok {
			missing[a] = 0
		}
	}
	for _, v := range o.chain.validators.Validators {
		delete(missing, v.Address)
	}
	for _, a := range slices.SortedFunc(maps.Keys(missing), func(a, b chain.Address) int { return bytes.Compare(a[:], b[:]) }) {
		if has, err := r.Nodes.Account(ctx, o.chain.host, o.apiToken, a); answered(err) && has.Own != nil {
			o.chain.validators.Validators = append(o.chain.validators.Validators, *has.Own)
		}
	}
}
