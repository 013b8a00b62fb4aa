package e2e

import (
	"context"
	"fmt"
	"io"
	"net/http"
	"os"
	"path/filepath"
	"slices"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"
	metav1 "k8s.io/apimachinery/pkg/apis/meta/v1"
	"sigs.k8s.io/controller-runtime/pkg/client"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/keys"
)

// The example Deployment, with a copy of a client's Secret, exports to a PostgreSQL on this machine, also after an update.
func TestTheExampleDeploymentExportsTheBooks(t *testing.T) {
	onlyInFull(t)
	parallel(t)
	e := cluster(t)
	withClient := small(t, v1alpha1.DeleteData)
	withClient.Spec.API.Clients = []v1alpha1.ClientSpec{{Name: "books", ReadOnly: true}}
	n := e.apply(t, e.namespace(t), withClient)
	db := n.startDatabase("posnet-database")
	n.ready()
	faucet, _ := n.faucet()
	shop := chain.Address(keys.FromSeed([32]byte{7}).Public())
	isExported := func(balance string) {
		_, err := pay(t.Context(), n.node(0), faucet, shop, chain.UnitsPerPOS)
		must(t, err)

		query := fmt.Sprintf(`SELECT posnet.balance_at('%s', 'POS', now()), differences FROM posnet.export`, shop)
		eventually(t, "the books show a balance of "+balance, func(ctx context.Context) error {
			rows, err := db.Query(ctx, query)
			if err == nil && !slices.Equal(rows, []string{balance + "|0"}) {
				err = fmt.Errorf("balance and differences are %q", rows)
			}
			return err
		})
	}

	n.condition(v1alpha1.ConditionClientsReady, metav1.ConditionTrue)
	connection := &corev1.Secret{}
	must(t, n.api.Get(t.Context(), n.key(n.name+"-client-books"), connection))
	n.putSecret("posnet-nodes", connection.Data)

	example, err := os.ReadFile(filepath.Join(repository, "examples/export/deployment.yaml"))
	must(t, err)
	n.applyFile(strings.Replace(string(example), "localhost/posnet:dev", e.image, 1))
	isExported("1.000000")

	// The new pod must become ready while the old one still has the lock.
	n.typed(t.TempDir(), "kubectl rollout restart deployment/posnet-export\nkubectl rollout status deployment/posnet-export")
	isExported("2.000000")

	_, err = kubectl("apply", "--dry-run=server", "-n", n.namespace, "-f", repository+"/examples/export/podmonitor.yaml")
	must(t, err)
	eventually(t, "the exporter serves its metrics", n.scrapeExporter)
}

// scrapeExporter fails unless there is one exporter, which has never restarted and reports complete books.
func (n *network) scrapeExporter(ctx context.Context) error {
	var pods corev1.PodList
	err := n.api.List(ctx, &pods, client.InNamespace(n.namespace), client.MatchingLabels{"app.kubernetes.io/component": "export"})
	if err != nil {
		return err
	}
	if len(pods.Items) != 1 {
		return fmt.Errorf("there are %d exporters", len(pods.Items))
	}
	pod := &pods.Items[0]
	if statuses := pod.Status.ContainerStatuses; len(statuses) != 1 || statuses[0].RestartCount > 0 {
		return fmt.Errorf("its containers are %+v", statuses)
	}

	request, err := http.NewRequestWithContext(ctx, http.MethodGet, n.proxied(n.t, n.namespace, pod.Name, 9464)+"/metrics", nil)
	if err != nil {
		return err
	}
	response, err := http.DefaultClient.Do(request)
	if err != nil {
		return err
	}
	defer response.Body.Close()

	body, err := io.ReadAll(response.Body)
	const complete = `posnet_export_complete{database="postgres",schema="posnet"} 1`
	if err == nil && !strings.Contains(string(body), complete) {
		err = fmt.Errorf("%s lacks %s", response.Status, complete)
	}
	return err
}
