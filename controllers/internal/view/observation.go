package view

import (
	"cmp"
	"time"

	appsv1 "k8s.io/api/apps/v1"
	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/desired"
	"github.com/posnet/posnet/controllers/internal/problem"
	"github.com/posnet/posnet/controllers/internal/recovering"
	"github.com/posnet/posnet/controllers/internal/restoring"
	"github.com/posnet/posnet/controllers/policy"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/invitation"
	"github.com/posnet/posnet/node/keys"
	"github.com/posnet/posnet/node/recovery"
)

// Observation is what one reconcile has found about a network. Only package observe writes it. When a step changes the
// cluster, the later steps get a changed copy.
type Observation struct {
	Network         *v1alpha1.PoSNetwork
	StatefulSet     *appsv1.StatefulSet             // nil if there is none yet
	Recreation      Recreation                      // of the StatefulSet
	Templates       desired.Templates               // the good and the failed pod template, as the StatefulSet records them
	Pods            Pods                            // the pods of the StatefulSet, by ordinal
	Claims          []*corev1.PersistentVolumeClaim // including the user's, and those of pods that were scaled away
	Genesis         *Genesis                        // nil if none is stored
	Chain           *Chain                          // nil if no node with a chain answers
	History         History                         // the validators that pods run or have run
	PeeringServices map[int32]*corev1.Service       // the Services of spec.peering, by ordinal

	MissingSince time.Time  // since when pods are missing; zero if none is
	PodRefusal   PodRefusal // why missing pods are not created

	LiveConfig      *corev1.ConfigMap // the settings that nodes reload; nil if the network has none
	Begun           string            // the hash of the genesis, once its chain has had a block
	Check           ChainCheck        // whether the pods still have that chain
	NewTransactions bool              // a transaction is final above the height in the status
	Archived        desired.Archived  // how far the backup reaches, for the nodes

	Recovery       recovering.State  // the recovery records for the pods
	InvitedRecords *recovery.List    // those that came with an invitation; nil if none did
	KeptRecoveries *corev1.ConfigMap // the durable copy of those that they have adopted; nil if there is none

	Restore   restoring.State // how far spec.restore is
	Rehearsal bool            // the network is one; Network is then the copy of [desired.Isolated]

	TLS                   TLS  // the certificate of the API
	ServiceAccountMissing bool // spec.podTemplate.serviceAccountName names none that exists

	// Volumes are the PersistentVolumes of the claims, by ordinal; nil where the operator cannot read one.
	Volumes map[int32]*corev1.PersistentVolume

	FailedRequests    []string         // the requests to nodes that have failed, for messages
	TerminatingPods   []*corev1.Pod    // the pods that are being deleted, including those of an earlier StatefulSet
	TemplateEdit      *TemplateEdit    // nil unless the pod template was changed by hand
	Rewrite           Rewrite          // what admission does to that template at a write
	DeclaredRevisions desired.ByInputs // the pod templates as the operator wrote them
	DeclaredImages    desired.ByInputs // their images before admission

	Invitation         *invitation.Invitation // the invitation to this chain; nil if there is none
	InvitedBlock       desired.TrustedBlock   // its trusted block; zero without one, or if a recovery may have undone it
	InvitationProblems problem.List           // what is wrong with the ConfigMap that spec.join names
	ForeignGenesis     bool                   // without spec.join, the genesis is that of another network
	Treasury           chain.Address          // the account that bonds the declared stake; zero if unknown
	ScheduledUpgrade   string                 // what nodes read as VERSION@HEIGHT; read only while spec.upgrade is set

	Private      bool           // the nodes are to be private
	TokenRefused bool           // a node has refused to describe the chain to the operator
	PodIDs       desired.PodIDs // the peer ids that the pods have attested; empty unless private
	// Unprotected is the condition LedgerProtected, if that is False. Network then lacks the addresses that wait.
	Unprotected policy.Problem

	// The following fields are set only on a chain with version 2 of the protocol or a later one.
	Params         *chain.Params
	Account        *chainclient.Account // the treasury's account; nil if unknown
	UnchangedBonds UnchangedBonds       // nil if the account is unknown
	TreasuryKey    *keys.PrivateKey     // nil if the operator changes no stake; Account says whether it suffices
}

// AfterClaims is the observation with the volume claims that a step has left.
func (o *Observation) AfterClaims(claims []*corev1.PersistentVolumeClaim) *Observation {
	next := *o
	next.Claims = claims
	return &next
}

// AfterStatefulSet is the observation with the StatefulSet that a step has left.
func (o *Observation) AfterStatefulSet(set *appsv1.StatefulSet) *Observation {
	next := *o
	next.StatefulSet = set
	return &next
}

// AfterGenesis is the observation with the genesis that a step has stored, if it has stored one.
func (o *Observation) AfterGenesis(created *Genesis) *Observation {
	next := *o
	next.Genesis = cmp.Or(created, o.Genesis)
	return &next
}

// PodRefusal is why the API server refuses to create missing pods, such as a quota.
type PodRefusal struct {
	Why     string // empty if it refuses none, or no pod is missing
	Current bool   // it has refused a pod since they are missing
	// NameTaken is the name of a missing pod that an unrelated pod has; empty if there is none.
	NameTaken string
}
