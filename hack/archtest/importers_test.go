package archtest_test

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/hack/archtest"
)

func TestATestThatWeighsOnImportersIsFound(t *testing.T) {
	t.Parallel()
	store := pkg("node/store", "github.com/cockroachdb/pebble/v2")
	linked, apart := pkg("node/keys"), pkg("client/internal/withnode")
	linked.XTestImports = []string{"testing", store.ImportPath}
	apart.XTestImports = linked.XTestImports

	got := archtest.CheckImporters([]archtest.Package{pkg("client", linked.ImportPath), linked, apart, store}, []string{"client"})
	if len(got) != 1 || !strings.HasPrefix(got[0], "node/keys:") {
		t.Errorf("got %q, want one complaint about node/keys", got)
	}
}
