package plugin

import (
	"bytes"
	"context"
	"encoding/json"
	"errors"
	"fmt"
	"os"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/recovery"
)

const (
	// recoveryKey is the key of the file in the ConfigMap that spec.recovery names.
	recoveryKey = "recovery.json"
	// maxConfigMapBytes is the limit of Kubernetes for the data of a ConfigMap.
	maxConfigMapBytes = 1 << 20
)

// configMap is what the plugin reads and writes of a ConfigMap.
type configMap struct {
	APIVersion string `json:"apiVersion"`
	Kind       string `json:"kind"`
	Metadata   struct {
		Name string `json:"name"`
	} `json:"metadata"`
	Immutable bool              `json:"immutable"`
	Data      map[string]string `json:"data"`
}

// storeRecovery creates the ConfigMap of a list unless it exists, and returns its name. The ConfigMap has no owner, so
// it outlives the network as the genesis does.
func (c *cluster) storeRecovery(ctx context.Context, n *network, list *recovery.List) (string, error) {
	name := n.Metadata.Name + "-recovery-" + list.Fingerprint().String()[:8]
	const needs = "get and create configmaps"

	existing, err := c.kubectl(ctx, "get", "configmap", name, "--ignore-not-found", "--output=json")
	if err != nil {
		return "", explainForbidden(fmt.Errorf("read the ConfigMap %s: %w", name, err), needs)
	}
	if len(bytes.TrimSpace(existing)) > 0 {
		if !holds(existing, list) {
			return "", fmt.Errorf("the ConfigMap %s exists, and does not hold this record: run %s, and try again",
				name, c.kubectlCommand("delete", "configmap", name))
		}
		return name, nil
	}

	if err := c.createRecovery(ctx, name, list); err != nil {
		return "", explainForbidden(fmt.Errorf("create the ConfigMap %s: %w", name, err), needs)
	}
	return name, nil
}

// holds reports whether the JSON of a ConfigMap has the file of a list.
func holds(manifest []byte, list *recovery.List) bool {
	return listIn(manifest).Fingerprint() == list.Fingerprint()
}

// listIn returns the list in the JSON of a ConfigMap, or nil if it has none.
func listIn(manifest []byte) *recovery.List {
	var m configMap
	if err := json.Unmarshal(manifest, &m); err != nil {
		return nil
	}
	stored, err := recovery.Parse([]byte(m.Data[recoveryKey]))
	if err != nil {
		return nil
	}
	return stored
}

func (c *cluster) createRecovery(ctx context.Context, name string, list *recovery.List) error {
	text := list.MarshalFile()
	if len(text) > maxConfigMapBytes {
		return fmt.Errorf("the recovery file has %d bytes, and a ConfigMap holds at most %d", len(text), maxConfigMapBytes)
	}
	m := configMap{APIVersion: "v1", Kind: "ConfigMap", Immutable: true, Data: map[string]string{recoveryKey: string(text)}}
	m.Metadata.Name = name

	// Only a manifest can make it immutable. Standard input is left to the credential plugins of kubectl.
	manifest, err := os.CreateTemp("", "posnet-recovery-*.json")
	if err != nil {
		return err
	}
	defer func() { _ = os.Remove(manifest.Name()) }() // it holds no secret
	if err := errors.Join(json.NewEncoder(manifest).Encode(m), manifest.Close()); err != nil {
		return err
	}

	_, err = c.kubectl(ctx, "create", "--filename", manifest.Name())
	return err
}

// recoveryPatch is the arguments of kubectl that set spec.recovery.
func recoveryPatch(n *network, configMap string, fingerprint chain.Hash) []string {
	patch := fmt.Sprintf(`{"spec":{"recovery":{"configMap":%q,"fingerprint":"%s"}}}`, configMap, fingerprint)
	return []string{"patch", "posnet", n.Metadata.Name, "--type", "merge", "-p", patch}
}
