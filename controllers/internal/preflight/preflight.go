// Package preflight finds what would stop a pod at its next start.
//
// A running pod does not notice that a Secret was deleted or mistyped. The next drain or reboot does, and may stop
// several validators at once. So [Check] reads every object to which the pods refer, and parses it as they would. No
// finding quotes the content of a Secret.
package preflight

import (
	"cmp"
	"encoding/json"
	"fmt"
	"slices"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/pkg/files/tokenfile"
)

// Input is the pods of a network.
type Input struct {
	// Network is the name of the PoSNetwork.
	Network string
	// Template is the spec that each new pod gets.
	Template *corev1.PodSpec
	// Pods are the specs of those that exist. They mount their volumes again after a reboot.
	Pods []*corev1.PodSpec
	// Validators has an entry for each ordinal.
	Validators []Validator
}

// Validator has the public keys on the volume of a pod. Those that are not known are zero.
type Validator struct {
	Account, Consensus, VRF, Peer chain.PublicKey
}

// Object is what a pod gets of an object.
type Object struct {
	Exists bool
	// Data is that of a Secret or a ConfigMap.
	Data map[string][]byte
	// UID is that of a Secret.
	UID string
}

// Finding is something that is wrong.
type Finding struct {
	// Message has the remedy.
	Message string
	// MayPass means that a pull Secret is missing, which may be applied just after the spec. For other objects, [Missing]
	// holds the new template back.
	MayPass bool
}

// Check returns what is wrong. It reads each object once.
func Check(in Input, read func(Reference) (Object, error)) (findings []Finding, err error) {
	needs := templateNeeds(in.Template)
	for _, pod := range in.Pods {
		needs = append(needs, volumeNeeds(pod)...)
	}
	return in.check(needs, read)
}

// Missing returns the first object or key without which a pod of a template certainly cannot start, with the remedy. It
// is empty if there is none. It reads each object once, but no login to a registry.
func Missing(template *corev1.PodSpec, read func(Reference) (Object, error)) (string, error) {
	needs := slices.DeleteFunc(templateNeeds(template), func(n need) bool { return n.content != anything })
	findings, err := Input{}.check(needs, read)
	return cmp.Or(findings...).Message, err
}

func (in Input) check(needs []need, read func(Reference) (Object, error)) (findings []Finding, err error) {
	objects := map[Reference]Object{}
	checked := map[need]bool{}
	for _, one := range needs {
		if checked[one] {
			continue
		}
		checked[one] = true
		if _, known := objects[one.Reference]; !known {
			objects[one.Reference], err = read(one.Reference)
			if err != nil {
				return nil, err
			}
		}

		fault := in.fault(one, objects[one.Reference])
		finding := Finding{
			Message: fmt.Sprintf("%s %s %s", one.Kind, one.Name, fault),
			MayPass: one.content == registryLogin && !objects[one.Reference].Exists,
		}
		if fault != "" && !slices.Contains(findings, finding) {
			findings = append(findings, finding)
		}
	}
	return findings, nil
}

// fault is why an object does not meet a need, as the rest of a sentence; empty if it does.
func (in Input) fault(n need, object Object) string {
	_, hasKey := object.Data[n.key]
	switch {
	case n.content == registryLogin:
		return loginFault(object)
	case !object.Exists:
		return "does not exist, so no new pod can start: correct the name, or create it"
	case n.key != "" && !hasKey:
		return fmt.Sprintf("has no key %q, so no pod can start: add it", n.key)
	case n.content == tokens:
		return tokenFault(object.Data[desired.TokenKey])
	case n.content == validatorKeys:
		return keysFault(object.Data, in.Validators)
	case n.Kind == ConfigMap && desired.PinnedConfigChanged(in.Network, n.Name, object.Data):
		return "is not the configuration that the operator wrote, so a pod may not start: restore it"
	}
	return ""
}

const loginEffect = ", so a machine may be unable to pull the image: correct that, or remove it from spec.image.pullSecrets"

func loginFault(secret Object) string {
	switch {
	case !secret.Exists:
		return "does not exist" + loginEffect
	case !json.Valid(secret.Data[corev1.DockerConfigJsonKey]) && !json.Valid(secret.Data[corev1.DockerConfigKey]):
		return "has no credentials for a registry" + loginEffect
	}
	return ""
}

func tokenFault(file []byte) string {
	valid, err := tokenfile.Parse(file)
	switch {
	case err == nil:
		return ""
	case len(valid) > 0:
		return fmt.Sprintf("has an invalid line, which grants no access: %v", err)
	}
	return fmt.Sprintf("has no valid token, so a pod cannot start or serves no client: %v", err)
}

// keysFault describes the first file that the init containers would refuse.
func keysFault(files map[string][]byte, validators []Validator) string {
	for ordinal, v := range validators {
		fault := cmp.Or(
			keyFault(files, ordinal, "account", v.Account),
			keyFault(files, ordinal, "consensus", v.Consensus),
			keyFault(files, ordinal, "vrf", v.VRF),
			keyFault(files, ordinal, "node", v.Peer),
		)
		if fault != "" {
			return fmt.Sprintf("%s, so validator %d cannot start: supply its key", fault, ordinal)
		}
	}
	return ""
}

func keyFault(files map[string][]byte, ordinal int, role string, installed chain.PublicKey) string {
	name := fmt.Sprintf("%d.%s.pem", ordinal, role)
	file, exists := files[name]
	if !exists {
		return "has no " + name
	}

	key, err := keys.ParsePrivatePEM(file)
	switch {
	case err != nil || len(file) > keys.MaxPEM: // the error may quote the file
		return "has no Ed25519 private key (PKCS#8 PEM) in " + name
	case installed != chain.PublicKey{} && key.Public() != installed:
		return fmt.Sprintf("has another key in %s than the pod's volume", name)
	}
	return ""
}
