package fakecluster

import (
	"context"
	"errors"
	"strings"
	"testing"

	corev1 "k8s.io/api/core/v1"

	"github.com/posnet/posnet/api/v1alpha1"
	"github.com/posnet/posnet/controllers"
	"github.com/posnet/posnet/controllers/chainclient"
	"github.com/posnet/posnet/controllers/internal/clients"
	"github.com/posnet/posnet/pkg/files/tokenfile"
)

// ClientCluster has nodes that read the live setting of the clients at once.
type ClientCluster struct {
	*Cluster
	R *controllers.Reconciler
}

func NewClientCluster(t *testing.T, spec string) *ClientCluster {
	t.Helper()
	w := &ClientCluster{Cluster: New(t, spec)}
	w.R = w.Operator()
	w.R.Nodes = w
	w.UntilReady(w.R)
	w.Rounds(w.R, 2)
	return w
}

func (w *ClientCluster) Node(ctx context.Context, host string) (chainclient.Node, error) {
	n, err := w.Cluster.Node(ctx, host)
	list, parseErr := tokenfile.ParseClients(w.Setting(clients.SettingKey))
	n.ClientsHash = tokenfile.ClientsHash(list)
	return n, errors.Join(err, parseErr)
}

// ShopToken is empty without the Secret.
func (w *ClientCluster) ShopToken() string {
	secret := &corev1.Secret{}
	w.Get("demo-client-shop", secret)
	return string(secret.Data[v1alpha1.ClientTokenKey])
}

func (w *ClientCluster) IsPublished(token string) bool {
	return strings.Contains(w.Setting(clients.SettingKey), tokenfile.DigestOf(token).String())
}
