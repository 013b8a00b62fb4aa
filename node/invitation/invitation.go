// Package invitation reads and writes the files that the owners of a chain exchange: the invitation, a ConfigMap with all that a new
// node needs to join, and the identity file, with which an owner takes part in a genesis. Neither holds a secret.
package invitation

import (
	"bytes"
	"cmp"
	"encoding/hex"
	"errors"
	"fmt"
	"regexp"
	"strconv"
	"strings"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/node/recovery"
	"github.com/posnet/posnet/pkg/files/textfile"
)

// The keys of an invitation's data. TrustedKey, PeersKey and RecoveryKey are also names of files in a node's --live-dir,
// with the same format.
const (
	GenesisKey  = "genesis.json"
	TrustedKey  = "trusted-block"
	PeersKey    = "peers"
	PrivateKey  = "private"
	ProtocolKey = "protocol"
	RecoveryKey = "invited-recovery"
)

// MaxBytes is the size limit of an identity file, and of an invitation: kubectl may print its genesis twice, once in an
// annotation.
const MaxBytes = 4 * chain.MaxGenesisBytes

// Invitation is what a node needs to join a chain.
type Invitation struct {
	Name    string // of the ConfigMap; empty after [FromData]
	Genesis *chain.Genesis
	Trusted *Block   // nil: the node starts from the genesis
	Peers   []string // as --peers takes them
	Private bool     // the chain is private, and so must be the nodes that join it

	// TrustedProtocol is the protocol version of the trusted block, for people to read; 0: the file does not say.
	// Without a trusted block, the file's protocol is [chain.Genesis.Protocol].
	TrustedProtocol uint64

	Recoveries *recovery.List // that the chain follows; nil: none
}

// Block names a final block.
type Block struct {
	Height uint64     `json:"height"`
	Hash   chain.Hash `json:"hash"`
}

// String returns "HEIGHT HASH".
func (b Block) String() string { return fmt.Sprintf("%d %s", b.Height, b.Hash) }

// ParseBlock reads "HEIGHT HASH".
func ParseBlock(text string) (*Block, error) {
	heightText, hashText, _ := strings.Cut(strings.Join(strings.Fields(text), " "), " ")
	height, heightErr := strconv.ParseUint(heightText, 10, 64)
	var hash chain.Hash
	hashErr := hash.UnmarshalText([]byte(hashText))

	if heightErr != nil || hashErr != nil || height == 0 || hash.IsZero() {
		return nil, fmt.Errorf("%s is not the height and the hash of a block, with a space between", textfile.Quote(text))
	}
	return &Block{Height: height, Hash: hash}, nil
}

// Fingerprint is what people compare by phone, such as 3f9c-81aa-04d2-77be-19f0: 80 bits of a hash of the genesis hash, the trusted
// block, any recoveries, and the protocol with which a new chain begins. It does not cover the name or the peers, which
// prove themselves and may be edited. Nor does it cover Private and TrustedProtocol. People keep fingerprints, so that of
// a stored invitation must never change.
func (i *Invitation) Fingerprint() string {
	genesis, block := i.Genesis.Hash(), cmp.Or(i.Trusted, &Block{})
	covered := [][]byte{[]byte("posnet/invitation/v1"), genesis[:], chain.Uint64(block.Height), block.Hash[:]}
	if i.Recoveries != nil {
		newest := i.Recoveries.Fingerprint()
		covered = append(covered, newest[:])
	}
	if i.Trusted == nil && i.Genesis.Protocol != 0 { // owners who disagree on it make no block
		covered = append(covered, chain.Uint64(i.Genesis.Protocol))
	}

	sum := chain.Sum(bytes.Join(covered, nil))
	s := hex.EncodeToString(sum[:10])
	return strings.Join([]string{s[:4], s[4:8], s[8:12], s[12:16], s[16:]}, "-")
}

var namePattern = regexp.MustCompile(`^[a-z0-9]([a-z0-9-]*[a-z0-9])?(\.[a-z0-9]([a-z0-9-]*[a-z0-9])?)*$`)

// Marshal returns the file. Without a name, it takes the chain ID up to its first dot. The genesis comes last, so that a file that was cut
// off anywhere is refused.
func (i *Invitation) Marshal() ([]byte, error) {
	name, _, _ := strings.Cut(i.Genesis.ChainID, ".")
	name = cmp.Or(i.Name, strings.TrimRight(name, "-"))
	if !IsName(name) {
		return nil, fmt.Errorf("%s is not a name for a ConfigMap: use lower-case letters, digits and inner dashes", textfile.Quote(name))
	}
	genesis, err := i.Genesis.MarshalFile()
	if err != nil {
		return nil, err
	}
	file := fmt.Appendf(nil, "# An invitation to a posnet chain. Check its fingerprint with: posnet genesis show FILE\n"+
		"apiVersion: v1\nkind: ConfigMap\nmetadata:\n  name: %q\ndata:\n", name)
	protocol := i.Genesis.Protocol
	if i.Trusted != nil {
		file = fmt.Appendf(file, "  %s: %s\n", TrustedKey, i.Trusted)
		protocol = i.TrustedProtocol
	}
	if protocol != 0 {
		file = fmt.Appendf(file, "  %s: \"%d\"\n", ProtocolKey, protocol)
	}
	if i.Private {
		file = fmt.Appendf(file, "  %s: \"true\"\n", PrivateKey)
	}
	const indent = "\n    "
	if i.Recoveries != nil {
		records := strings.ReplaceAll(marshalRecoveries(i.Recoveries), "\n", indent)
		file = fmt.Appendf(file, "  %s: |%s%s\n", RecoveryKey, indent, records)
	}
	file = fmt.Appendf(file, "  %s: |%s\n", PeersKey, strings.Join(append([]string{""}, i.Peers...), indent))
	file = fmt.Appendf(file, "  %s: |%s%s\n", GenesisKey, indent, strings.ReplaceAll(string(bytes.TrimSpace(genesis)), "\n", indent))
	_, err = Parse(file)
	return file, err
}

// manifestKey is found in an invitation and never in a genesis file.
var manifestKey = regexp.MustCompile(`\b(apiVersion|kind|data)"?\s*:`)

// ReadGenesis reads a genesis file with the doubts of [chain.ReadGenesis], or an invitation in its place, which is then returned too.
func ReadGenesis(path string) (g *chain.Genesis, doubts []string, from *Invitation, err error) {
	file, err := textfile.Read(path, MaxBytes)
	if err != nil {
		return nil, nil, nil, fmt.Errorf("read the genesis: %w", err)
	}
	if !manifestKey.Match(file) {
		g, doubts, err = chain.ReadGenesis(file)
	} else if from, err = Parse(file); err == nil {
		g = from.Genesis
	}
	if err != nil {
		err = fmt.Errorf("%s: %w", path, err)
	}
	return g, doubts, from, err
}

// Parse reads an invitation in YAML or JSON, whatever editor saved it or kubectl printed it. It is the first document in the file.
func Parse(file []byte) (*Invitation, error) {
	file = textfile.Clean(file)
	if len(file) > MaxBytes {
		return nil, fmt.Errorf("%w: an invitation has at most %d bytes", textfile.ErrTooLarge, MaxBytes)
	}

	m, err := readManifest(file)
	if err != nil {
		return nil, fmt.Errorf("this is not an invitation, or not all of it: %w", err)
	}
	switch m.kind {
	case "ConfigMap":
	case "":
		return nil, errors.New("this is not an invitation, or not all of it: 'kind: ConfigMap' is missing; 'posnet invite' writes one")
	default:
		return nil, fmt.Errorf("this is a %s, but an invitation is a ConfigMap; 'posnet invite' writes one", textfile.Quote(m.kind))
	}

	i, err := FromData(m.data)
	if err != nil {
		return nil, err
	}
	i.Name = m.name
	return i, nil
}

// FromData reads the data of an invitation's ConfigMap. Unknown keys are for newer releases. Errors name the key.
func FromData(data map[string]string) (_ *Invitation, err error) {
	i := &Invitation{}
	if strings.TrimSpace(data[GenesisKey]) == "" {
		return nil, fmt.Errorf("data has no %s: this is not an invitation, or not all of it", GenesisKey)
	}
	if i.Genesis, err = chain.ParseGenesis([]byte(data[GenesisKey])); err != nil {
		return nil, fmt.Errorf("%s: %w", GenesisKey, err)
	}
	if text := strings.TrimSpace(data[TrustedKey]); text != "" {
		if i.Trusted, err = ParseBlock(text); err != nil {
			return nil, fmt.Errorf("%s: %w", TrustedKey, err)
		}
	}
	if err := i.readProtocol(strings.TrimSpace(data[ProtocolKey])); err != nil {
		return nil, err
	}
	if i.Peers, err = parsePeers(data[PeersKey]); err != nil {
		return nil, fmt.Errorf("%s: %w", PeersKey, err)
	}
	if i.Recoveries, err = parseRecoveries(data[RecoveryKey], i.Genesis); err != nil {
		return nil, fmt.Errorf("%s: %w", RecoveryKey, err)
	}
	i.Private, i.Genesis.Private = i.Genesis.Private, false // of a genesis file that was made into a ConfigMap by hand
	if text := strings.TrimSpace(data[PrivateKey]); text != "" {
		i.Private, err = strconv.ParseBool(text)
		if err != nil {
			return nil, fmt.Errorf("%s: %s is neither true nor false", PrivateKey, textfile.Quote(text))
		}
	}
	return i, nil
}

// readProtocol sets the version of the trusted block or, without one, that of block 1. The text may be empty.
func (i *Invitation) readProtocol(text string) error {
	version, err := strconv.ParseUint(cmp.Or(text, "0"), 10, 64)
	if err != nil {
		return fmt.Errorf("%s: %s is not a version, such as 3", ProtocolKey, textfile.Quote(text))
	}

	if i.Trusted != nil {
		i.TrustedProtocol, i.Genesis.Protocol = version, 0
		return nil
	}
	i.Genesis.Protocol = cmp.Or(version, i.Genesis.Protocol)
	return i.Genesis.CheckProtocol()
}
