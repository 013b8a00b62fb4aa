package invitation

import (
	"bytes"
	"cmp"
	"fmt"

	"go.yaml.in/yaml/v3"

	"github.com/posnet/posnet/pkg/files/yamlfile"
)

// maxMarks is the limit of [yamlfile.Documents]: enough for the largest genesis twice, as kubectl prints it.
const maxMarks = 80_000

// manifest is what an invitation needs of a Kubernetes object.
type manifest struct {
	kind, name string
	data       map[string]string
}

// readManifest reads the first document of a file. Others may follow, such as a PoSNetwork or the end of a mail, but no
// second invitation: kubectl would apply one whose fingerprint was never shown.
func readManifest(file []byte) (*manifest, error) {
	// Text that was copied from a mail or a web page is indented with no-break spaces.
	documents, err := yamlfile.Documents(bytes.ReplaceAll(file, []byte("\u00a0"), []byte(" ")), maxMarks)
	if len(documents) == 0 {
		return &manifest{}, err
	}

	for _, other := range documents[1:] {
		if hasGenesis(other) {
			return nil, fmt.Errorf("line %d: a further document has a genesis: keep one invitation in a file", other.Line)
		}
	}
	return decodeManifest(documents[0])
}

// hasGenesis reports whether a tree names the key of a genesis.
func hasGenesis(n *yaml.Node) bool {
	for i, child := range n.Content {
		isKey := n.Kind == yaml.MappingNode && i%2 == 0
		if isKey && yamlfile.Resolve(child).Value == GenesisKey || hasGenesis(child) {
			return true
		}
	}
	return false
}

func decodeManifest(document *yaml.Node) (*manifest, error) {
	top, err := yamlfile.Mapping(document)
	if err != nil {
		return nil, err
	}
	metadata, err := yamlfile.Mapping(top["metadata"])
	if err != nil {
		return nil, err
	}
	data, err := yamlfile.Mapping(top["data"])
	if err != nil {
		return nil, err
	}

	var failed error
	text := func(n *yaml.Node) string {
		value, err := yamlfile.Text(n)
		failed = cmp.Or(failed, err)
		return value
	}
	m := &manifest{kind: text(top["kind"]), name: text(metadata["name"]), data: map[string]string{}}
	for _, key := range []string{GenesisKey, TrustedKey, PeersKey, PrivateKey, ProtocolKey, RecoveryKey} {
		m.data[key] = text(data[key])
	}
	return m, failed
}
