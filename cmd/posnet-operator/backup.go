package main

import (
	"context"
	"crypto/sha256"
	"encoding/json"
	"errors"
	"fmt"
	"maps"
	"slices"
	"strings"
	"time"

	"github.com/spf13/cobra"
	corev1 "k8s.io/api/core/v1"
	apierrors "k8s.io/apimachinery/pkg/api/errors"
	"k8s.io/apimachinery/pkg/apis/meta/v1/unstructured"
	"sigs.k8s.io/controller-runtime/pkg/client"
	"sigs.k8s.io/controller-runtime/pkg/client/config"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/desired"
)

// backupTimeout ends a backup whose requests are not answered, so that its Job fails and the next one can start.
const backupTimeout = 2 * time.Minute

func backupCommand() *cobra.Command {
	var to string
	command := &cobra.Command{
		Use:   "backup NAMESPACE/NETWORK --to NAMESPACE",
		Short: "Back up a network's account keys, genesis and manifest to another namespace",
		Long: "backup saves the keys of treasury and faucet, the genesis, the adopted recovery records, the PoSNetwork and its volume\n" +
			"claims in a new Secret, as a file for kubectl apply.\n" +
			"It changes no Secret, and adds none until something has changed. The keys of validators stay on their volumes.",
		Example: "  posnet-operator backup shop/web --to=posnet-backup",
		Args:    cobra.ExactArgs(1),
		RunE: func(c *cobra.Command, args []string) error {
			kube, err := config.GetConfig()
			if err != nil {
				return fmt.Errorf("find the cluster: %w; run in a cluster, or set KUBECONFIG", err)
			}
			api, err := client.New(kube, client.Options{})
			if err != nil {
				return fmt.Errorf("reach the cluster: %w", err)
			}
			namespace, name, _ := strings.Cut(args[0], "/")
			saved, err := backup(c.Context(), api, client.ObjectKey{Namespace: namespace, Name: name}, to)
			if err != nil {
				return fmt.Errorf("back up %s: %w", args[0], err)
			}
			fmt.Fprintf(c.OutOrStdout(), "%s is saved in the Secret %s of namespace %s\n", args[0], saved, to)
			return nil
		},
	}
	command.Flags().StringVar(&to, "to", "posnet-backup", "namespace of the Secret")
	return command
}

// backup returns the name of the Secret that holds the network as it is. A missing object is an error: a backup without the treasury's key would
// hide that it is lost.
func backup(ctx context.Context, api client.Client, network client.ObjectKey, to string) (string, error) {
	ctx, cancel := context.WithTimeout(ctx, backupTimeout)
	defer cancel()

	kept := &unstructured.UnstructuredList{Object: map[string]any{"apiVersion": "v1", "kind": "PersistentVolumeClaimList"}}
	err := api.List(ctx, kept, client.InNamespace(network.Namespace))
	kept.Items = slices.DeleteFunc(kept.Items, func(claim unstructured.Unstructured) bool {
		_, isOfValidator := desired.ClaimOrdinal(network.Name, claim.GetName()) // one that the user has made lacks the label
		return !isOfValidator && claim.GetLabels()[desired.NetworkLabel] != network.Name
	})
	get := func(version, kind, name string) unstructured.Unstructured {
		o := unstructured.Unstructured{Object: map[string]any{"apiVersion": version, "kind": kind}}
		err = errors.Join(err, api.Get(ctx, client.ObjectKey{Namespace: network.Namespace, Name: name}, &o))
		return o
	}
	declared := get(v1alpha1.GroupVersion.String(), v1alpha1.Kind, network.Name)
	kept.Items = append(kept.Items, get("v1", "ConfigMap", desired.GenesisName(network.Name)), get("v1", "Secret", desired.TreasuryName(network.Name)))
	if faucet, _, _ := unstructured.NestedBool(declared.Object, "spec", "faucet", "enabled"); faucet {
		kept.Items = append(kept.Items, get("v1", "Secret", desired.FaucetName(network.Name)))
	}
	if err != nil {
		return "", err
	}
	records, err := readRecoveries(ctx, api, &declared)
	if err != nil {
		return "", err
	}
	kept.Items = append(kept.Items, records...)
	kept.Items = append(kept.Items, declared) // last: a pod whose claim is not there yet would get a new volume
	for _, o := range kept.Items {
		makePortable(o)
	}
	kept.Object = map[string]any{"apiVersion": "v1", "kind": "List"} // without the version of the cluster, which always changes
	text, err := json.Marshal(kept)
	if err != nil {
		return "", err
	}
	secret := &corev1.Secret{
		Namespace: to, Name: fmt.Sprintf("%s.%s-%.8x", network.Namespace, network.Name, sha256.Sum256(text)),
		Labels:    map[string]string{desired.NetworkLabel: network.Name, v1alpha1.Group + "/namespace": network.Namespace},
		Immutable: new(true), Data: map[string][]byte{"backup.json": text},
	}
	return secret.Name, client.IgnoreAlreadyExists(api.Create(ctx, secret))
}

// readRecoveries returns the ConfigMap with the recovery records of a network, if it has one. A job whose Role does not
// name that ConfigMap works until the status shows a recovery.
func readRecoveries(ctx context.Context, api client.Client, network *unstructured.Unstructured) ([]unstructured.Unstructured, error) {
	key := client.ObjectKey{Namespace: network.GetNamespace(), Name: desired.RecoveriesName(network.GetName())}
	records := unstructured.Unstructured{Object: map[string]any{"apiVersion": "v1", "kind": "ConfigMap"}}
	err := api.Get(ctx, key, &records)

	_, hasRecord, _ := unstructured.NestedMap(network.Object, "status", "recovery")
	pending, _, _ := unstructured.NestedBool(network.Object, "status", "recovery", "pending")
	switch {
	case err == nil:
		return []unstructured.Unstructured{records}, nil
	case apierrors.IsNotFound(err) && (!hasRecord || pending), apierrors.IsForbidden(err) && !hasRecord:
		return nil, nil
	case apierrors.IsForbidden(err):
		return nil, fmt.Errorf("read the recovery records: %w; add %s to the ConfigMaps in the job's Role", err, key.Name)
	}
	return nil, fmt.Errorf("read the recovery records: %w", err)
}

// makePortable removes what an object has only in this life. The generation stays, so that a network which is changed back is a new backup: the
// newest Secret always has the latest state.
func makePortable(o unstructured.Unstructured) {
	delete(o.Object, "status")
	for _, field := range []string{"uid", "resourceVersion", "creationTimestamp", "ownerReferences", "finalizers", "managedFields"} {
		unstructured.RemoveNestedField(o.Object, "metadata", field)
	}
	annotations := o.GetAnnotations()
	maps.DeleteFunc(annotations, func(key, _ string) bool { // which would make a claim count as bound
		return strings.HasPrefix(key, "pv.") || strings.HasPrefix(key, "volume.")
	})
	o.SetAnnotations(annotations)
}
