package clients

import (
	"cmp"
	"context"
	"crypto/rand"
	"encoding/hex"
	"errors"
	"fmt"
	"maps"
	"slices"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/equality"
	apierrors "k8s.io/apimachinery/pkg/api/errors"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/pkg/files/tokenfile"
)

// maxPasses allows for the pass that writes a client's Secret, the one that sees it, and a conflict.
const maxPasses = 3

var (
	errPaused  = errors.New("spec.paused is set")
	errForeign = errors.New("exists and does not belong to this network")
)

// Sync brings the tokens and the Secrets of the clients closer to the spec. An error is part of its result, because no
// client may keep the operator from running the nodes. It writes nothing while the network is paused.
func Sync(ctx context.Context, cluster Cluster, in Input) Result {
	var events []Event
	for count := 1; ; count++ {
		p := newPass(cluster, in)
		err := p.run(ctx)
		events = append(events, p.events...)

		again := p.changedClientSecret || apierrors.IsConflict(err)
		if !again || count == maxPasses {
			result := p.result(err)
			result.Events = events
			return result
		}
	}
}

// pass reads the objects once, and makes the writes that follow from them. Its fields follow those writes.
type pass struct {
	Input
	cluster  Cluster
	declared map[string]v1alpha1.ClientSpec

	live    *corev1.ConfigMap         // nil if the network has none
	stored  *corev1.Secret            // that of the registry; nil if there is none
	tokens  registry                  // nil until everything is read
	secrets map[string]*corev1.Secret // those that are the network's, by client
	foreign map[string]bool           // the clients whose Secret is not

	events              []Event
	changedClientSecret bool
}

func newPass(cluster Cluster, in Input) *pass {
	p := &pass{
		Input: in, cluster: cluster,
		declared: map[string]v1alpha1.ClientSpec{}, secrets: map[string]*corev1.Secret{}, foreign: map[string]bool{},
	}
	for _, spec := range in.Network.Spec.API.Clients {
		p.declared[spec.Name] = spec
	}
	return p
}

// run returns the first error. A Secret or a pod that cannot be written delays neither other clients nor a revocation.
func (p *pass) run(ctx context.Context) error {
	switch err := p.read(ctx); {
	case errors.Is(err, errForeign):
		return cmp.Or(p.revokeWithoutRegistry(ctx), err)
	case err != nil:
		return err
	}
	if err := p.advance(ctx); err != nil {
		return err
	}

	setting := p.tokens.setting(p.declared)
	if p.Held != "" {
		setting = nil
	}
	publishErr := p.publish(ctx, setting) // first, since it is the revocation
	deleteErr := p.deleteRevokedSecrets(ctx)
	if publishErr != nil {
		return publishErr
	}
	annotateErr := p.annotatePods(ctx, setting)
	writeErr := p.writeClientSecrets(ctx)
	if err := cmp.Or(deleteErr, writeErr, annotateErr); err != nil {
		return err
	}

	if len(p.tokens) == 0 && p.stored != nil {
		return p.delete(ctx, p.stored)
	}
	return nil
}

// revokeWithoutRegistry withdraws the tokens of removed clients while the Secret of the registry is not the network's.
func (p *pass) revokeWithoutRegistry(ctx context.Context) error {
	if p.live == nil {
		return nil
	}
	published, _ := tokenfile.ParseClients(p.live.Data[SettingKey]) // nodes skip the invalid lines too
	setting := slices.DeleteFunc(published, func(c tokenfile.Client) bool {
		_, declared := p.declared[c.Name]
		return !declared
	})

	if err := p.publish(ctx, setting); err != nil {
		return err
	}
	return p.annotatePods(ctx, setting)
}

// read returns errForeign only for the Secret of the registry.
func (p *pass) read(ctx context.Context) (err error) {
	n, live := p.Network, &corev1.ConfigMap{}
	found, err := p.cluster.Get(ctx, desired.LiveName(n.Name), live)
	if err != nil {
		return err
	}
	var published []tokenfile.Client
	if found && p.cluster.Owns(live) {
		p.live = live
		published, _ = tokenfile.ParseClients(live.Data[SettingKey]) // nodes skip the invalid lines too
	}

	p.stored, err = p.readSecret(ctx, RegistryName(n.Name))
	if err != nil {
		return err
	}
	tokens := registryIn(p.stored)

	var publishedNames []string
	for _, c := range published {
		publishedNames = append(publishedNames, c.Name)
	}
	for _, name := range sortedUnion(maps.Keys(p.declared), maps.Keys(tokens), slices.Values(publishedNames)) {
		secret, err := p.readSecret(ctx, SecretName(n.Name, name))
		switch {
		case errors.Is(err, errForeign):
			p.foreign[name] = true
		case err != nil:
			return err
		case secret != nil:
			p.secrets[name] = secret
		}
	}

	if tokens == nil {
		tokens = rebuild(published, n.Status.Clients, p.facts())
	}
	p.tokens = tokens
	return nil
}

// readSecret returns nil if there is none, and errForeign if it is not the network's.
func (p *pass) readSecret(ctx context.Context, name string) (*corev1.Secret, error) {
	secret := &corev1.Secret{}
	found, err := p.cluster.Get(ctx, name, secret)
	switch {
	case err != nil || !found:
		return nil, err
	case !p.cluster.Owns(secret):
		return nil, foreign(name)
	}
	return secret, nil
}

func foreign(secret string) error { return fmt.Errorf("the Secret %s %w", secret, errForeign) }

func (p *pass) facts() facts {
	f := facts{declared: p.declared, inSecrets: map[string]token{}, now: p.Now, restoring: p.Restoring}
	for name, secret := range p.secrets {
		f.inSecrets[name] = tokenIn(secret)
	}
	return f
}

// advance stores the next registry. Until then, no new token is published and none is revoked.
func (p *pass) advance(ctx context.Context) error {
	next, events := p.tokens.advance(p.facts(), generateToken)
	secret, err := registrySecret(p.Network, p.stored, next)
	if err != nil {
		return err
	}

	needed := len(next) > 0 || p.stored != nil
	if needed {
		if _, err := p.write(ctx, p.stored, secret); err != nil {
			return err
		}
		p.stored = secret
	}
	p.tokens, p.events = next, events
	return nil
}

func generateToken() string {
	var random [32]byte
	rand.Read(random[:]) // never fails
	return hex.EncodeToString(random[:])
}

// deleteRevokedSecrets deletes the Secrets of removed clients, also of those that have been declared again since.
func (p *pass) deleteRevokedSecrets(ctx context.Context) (first error) {
	for _, name := range slices.Sorted(maps.Keys(p.secrets)) {
		secret := p.secrets[name]
		if p.tokens[name].Current.exists() || secret.DeletionTimestamp != nil {
			continue
		}
		if err := p.delete(ctx, secret); err != nil {
			first = cmp.Or(first, err)
			continue
		}
		delete(p.secrets, name)
		p.changedClientSecret = true
	}
	return first
}

// publish writes the digests into the live settings. The step that applies the other settings leaves this key alone, so
// a revocation does not depend on that step.
func (p *pass) publish(ctx context.Context, setting []tokenfile.Client) error {
	text := tokenfile.FormatClients(setting)
	switch {
	case p.live == nil || p.live.Data[SettingKey] == text:
		return nil
	case p.Network.Spec.Paused:
		return errPaused
	}

	next := p.live.DeepCopy()
	next.Data = withValue(next.Data, SettingKey, text)
	return p.cluster.Patch(ctx, p.live, next)
}

// annotatePods also covers a ConfigMap that was deleted and restored: a kubelet may have emptied the volume meanwhile.
func (p *pass) annotatePods(ctx context.Context, setting []tokenfile.Client) (first error) {
	if p.live == nil || p.Network.Spec.Paused {
		return nil
	}
	var version string
	if len(setting) > 0 {
		version = tokenfile.ClientsHash(setting) + "/" + string(p.live.UID)
	}

	for _, pod := range p.Pods {
		if pod.Annotations[PodAnnotation] == version || pod.DeletionTimestamp != nil {
			continue
		}
		next := pod.DeepCopy()
		next.Annotations = withValue(next.Annotations, PodAnnotation, version)
		first = cmp.Or(first, p.cluster.PatchPod(ctx, pod.Pod, next))
	}
	return first
}

// withValue returns a copy of a map with a value, or without the key if the value is empty.
func withValue(values map[string]string, key, value string) map[string]string {
	changed := map[string]string{}
	maps.Copy(changed, values)
	changed[key] = value
	if value == "" {
		delete(changed, key)
	}
	return changed
}

// writeClientSecrets gives each Secret the newest token that the nodes accept. During a hold it only corrects those that
// exist, which may have the address of another namespace.
func (p *pass) writeClientSecrets(ctx context.Context) (first error) {
	nextAccepted := p.live != nil && p.Held == "" && p.readers().allAccept()
	for _, name := range slices.Sorted(maps.Keys(p.declared)) {
		if p.foreign[name] {
			first = cmp.Or(first, foreign(SecretName(p.Network.Name, name)))
			continue
		}
		t := p.tokens[name].Current
		if next := p.tokens[name].Next; next.exists() && nextAccepted {
			t = next
		}
		withheld := p.Held != "" && p.secrets[name] == nil
		if !t.exists() || p.Connection == nil || withheld {
			continue
		}

		secret := clientSecret(p.Network, name, p.secrets[name], p.Connection, t)
		changed, err := p.write(ctx, p.secrets[name], secret)
		if err != nil {
			first = cmp.Or(first, err)
			continue
		}
		p.secrets[name] = secret
		p.changedClientSecret = p.changedClientSecret || changed
	}
	return first
}

func (p *pass) readers() readers {
	return readersOf(p.Input, tokenfile.ClientsHash(p.tokens.setting(p.declared)))
}

// write creates or patches a Secret, unless it is as wanted. stored is nil if it does not exist.
func (p *pass) write(ctx context.Context, stored, wanted *corev1.Secret) (changed bool, err error) {
	switch {
	case equality.Semantic.DeepEqual(stored, wanted):
		return false, nil
	case p.Network.Spec.Paused:
		return false, errPaused
	case stored == nil:
		return true, p.cluster.Create(ctx, wanted)
	}
	return true, p.cluster.Patch(ctx, stored, wanted)
}

func (p *pass) delete(ctx context.Context, secret *corev1.Secret) error {
	if p.Network.Spec.Paused {
		return errPaused
	}
	return p.cluster.Delete(ctx, secret)
}
