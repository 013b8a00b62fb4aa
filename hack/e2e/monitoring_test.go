package e2e

import (
	"context"
	"encoding/json"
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
	t.Parallel()
	e := cluster(t)
	s := sample(t, "demo.yaml")
	s.Name = "web" // as in the manual
	namespace := e.namespace(t)
	breakable := os.Getenv("POSNET_E2E_LOCALKUBE") != "" // its nodes are processes of this machine
	if breakable {
		e.smallVolume(t, namespace, s.Name, last)
		e.smallVolume(t, namespace, s.Name, last-1)
	}
	n := e.apply(t, namespace, s)
	n.ready()
	p := e.prometheus(t, n.namespace)
	var senders []keys.PrivateKey
	if breakable {
		senders = n.senders(21)
	}
	stop := n.traffic(0)
	defer stop()
	p.fires()
	for _, part := range []struct {
		name   string
		breaks bool
		run    func(*network, *prometheus)
	}{
		{"one of four validators is paused", true, onePaused},
		{"two are paused, and more comes than the pools take", true, func(n *network, p *prometheus) { twoPaused(n, p, senders) }},
		{"all are paused", true, allPaused},
		{"two are slow", true, slowNodes},
		{"no probe reaches the pods", true, probesCut},
		{"the spec asks for what cannot be", false, invalidSpec},
		{"a disk is full", true, diskFull},
		{"two disks are full", true, disksFull},
		{"a copy of a validator signs", true, copySigns},
		{"every panel has a value", false, panelsFilled}, // late: some look a minute back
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

// variable is how Grafana's variables are written in a query.
var variable = regexp.MustCompile(`\$\{?(\w+)(:\w+)?\}?`)

func panelsFilled(n *network, p *prometheus) {
	// The panels of owners are empty until a validator names one.
	n.edit(func(o *v1alpha1.PoSNetwork) { o.Spec.Owner = "acme" })
	defer n.edit(func(o *v1alpha1.PoSNetwork) { o.Spec.Owner = "" })
	endBackup := n.backUpToClaim()
	defer endBackup()

	values := map[string]string{
		"namespace": n.namespace, "network": n.name, "pod": ".+", "__range": "1m", "__rate_interval": "10s", "__interval": "5s",
	}
	files, err := filepath.Glob(repository + "/config/monitoring/grafana/*.json")
	must(n.t, err)
	if len(files) != 3 {
		n.t.Fatalf("the dashboards are %v", files)
	}
	for _, file := range files {
		var board struct {
			UID    string
			Panels []struct {
				Title   string
				Targets []struct{ Expr, LegendFormat string }
			}
		}
		text, err := os.ReadFile(file)
		must(n.t, err)
		must(n.t, json.Unmarshal(text, &board))
		for _, panel := range board.Panels {
			for _, target := range panel.Targets {
				expression := variable.ReplaceAllStringFunc(target.Expr, func(v string) string { return values[variable.FindStringSubmatch(v)[1]] })
				eventually(n.t, fmt.Sprintf("%s, %q, %q has a value", board.UID, panel.Title, target.LegendFormat), func(ctx context.Context) error {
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
		ObjectMeta: metav1.ObjectMeta{Namespace: n.namespace, Name: "books"},
		Spec: corev1.PersistentVolumeClaimSpec{
			AccessModes: []corev1.PersistentVolumeAccessMode{corev1.ReadWriteOnce},
			Resources: corev1.VolumeResourceRequirements{
				Requests: corev1.ResourceList{corev1.ResourceStorage: resource.MustParse("1Gi")},
			},
		},
	}
	must(n.t, n.api.Create(n.t.Context(), claim))

	n.edit(func(o *v1alpha1.PoSNetwork) {
		o.Spec.Backup = &v1alpha1.BackupSpec{ArchiveLocation: v1alpha1.ArchiveLocation{ClaimName: claim.Name}}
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
