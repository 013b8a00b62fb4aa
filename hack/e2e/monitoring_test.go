package e2e

import (
	"context"
	"fmt"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	"k8s.io/apimachinery/pkg/api/resource"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/keys"
)

// What people see of a network is true: every panel has a value, and of each failure exactly the right alerts tell, until it is over.
// While an alert fires, the commands of its runbook are run.
func TestMonitoring(t *testing.T) {
	onlyInFull(t)
	parallelFirst(t)
	e := cluster(t)
	s := sample(t, "demo.yaml")
	s.Name = "web" // as in the manual
	namespace := e.namespace(t)
	breakable := os.Getenv("POSNET_E2E_LOCALKUBE") != "" // its nodes are processes of this machine
	var outside *surroundings
	if breakable {
		outside = e.declareSurroundings(t, namespace, s)
		e.smallVolume(t, namespace, s.Name, last)
		e.smallVolume(t, namespace, s.Name, last-1)
	}
	n := e.apply(t, namespace, s)
	n.ready()
	p := e.prometheus(t, n.namespace)
	var senders []keys.PrivateKey
	if breakable {
		n.token = n.clientToken("test")
		senders = n.senders(22)
		outside.customer, senders = senders[0], senders[1:]
	}
	stop := n.traffic(0)
	defer stop()
	p.fires()
	for _, part := range []struct {
		name   string
		breaks bool
		run    func(*network, *prometheus)
	}{
		{"clients and books fail, and two validators are slow", true, outside.clientsAndBooksFail},
		{"every panel has a value", false, panelsFilled}, // not first: some look a minute back
		{"the books are removed", true, removeBooks},
		{"one of four validators is paused", true, onePaused},
		{"two are paused, and more comes than the pools take", true, func(n *network, p *prometheus) { twoPaused(n, p, senders) }},
		{"all are paused", true, allPaused},
		{"no probe reaches the pods", true, probesCut},
		{"the spec asks for what cannot be", false, invalidSpec},
		{"a disk is full", true, diskFull},
		{"two disks are full", true, disksFull},
		{"a copy of a validator signs", true, copySigns},
		{"what was removed is not configured", false, booksNotConfigured},
		{"a validator contradicts itself", true, contradicts},
	} {
		if !t.Run(part.name, func(t *testing.T) {
			if part.breaks && !breakable {
				t.Skip("needs the embedded cluster")
			}
			q := *p
			q.t = t
			part.run(n.within(t), &q)
		}) {
			return
		}
	}
}

// ofSurroundings matches the queries that have a value only with TLS, clients, an export and a webhook.
var ofSurroundings = regexp.MustCompile(`posnet_(export|follow|http_tls|http_certificate)_|ClientsReady`)

func panelsFilled(n *network, p *prometheus) {
	// The panels of owners are empty until a validator names one.
	n.edit(func(o *v1alpha1.PoSNetwork) { o.Spec.Owner = "acme" })
	defer n.edit(func(o *v1alpha1.PoSNetwork) { o.Spec.Owner = "" })
	endBackup := n.backUpToClaim()
	defer endBackup()

	files, err := filepath.Glob(repository + "/config/monitoring/grafana/*.json")
	must(n.t, err)
	if len(files) != 3 {
		n.t.Fatalf("the dashboards are %v", files)
	}
	hasSurroundings := len(n.get().Spec.Exports) > 0
	for _, file := range files {
		board := strings.TrimSuffix(filepath.Base(file), ".json")
		for _, panel := range readPanels(n.t, board) {
			if panel.Title == "Alerts" {
				continue // empty on a healthy network; clientsAndBooksFail reads it
			}
			for _, target := range panel.Targets {
				if !hasSurroundings && ofSurroundings.MatchString(target.Expr) {
					continue
				}
				if len(n.get().Spec.Desks) == 0 && strings.Contains(target.Expr, "posnet_desk_") {
					continue
				}
				expression := n.expand(target.Expr)
				what := fmt.Sprintf("%s, %q, %q has a value", board, panel.Title, target.LegendFormat)
				eventually(n.t, what, func(ctx context.Context) error {
					found, err := p.query(ctx, expression)
					if err == nil && len(found) == 0 {
						err = fmt.Errorf("nothing for %s", expression)
					}
					return err
				})
			}
		}
	}
}

// backUpToClaim gives the network a backup, without which its panels are empty.
func (n *network) backUpToClaim() (end func()) {
	claim := &corev1.PersistentVolumeClaim{
		Namespace: n.namespace, Name: "books",
		Spec: corev1.PersistentVolumeClaimSpec{
			AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
			Resources: corev1.VolumeResourceRequirements{
				Requests: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Gi")},
			},
		},
	}
	must(n.t, n.api.Create(n.t.Context(), claim))

	n.edit(func(o *v1alpha1.PoSNetwork) {
		o.Spec.Backup = &v1alpha1.BackupSpec{ClaimName: claim.Name}
	})
	n.condition(v1alpha1.ConditionBackedUp, metav1.ConditionTrue)
	return func() { n.edit(func(o *v1alpha1.PoSNetwork) { o.Spec.Backup = nil }) }
}

// runbook runs every command that the manual gives for an alert, on the pod that things happen to where the manual names one.
func (n *network) runbook(alert string) {
	n.t.Helper()
	for _, script := range scripts(n.t, "troubleshooting.md", "### "+alert) {
		n.typed(n.t.TempDir(), strings.ReplaceAll(script, "web-2", n.pod(last)))
	}
}
