package saved

import (
	"errors"
	"fmt"
	"regexp"
	"slices"
	"time"

	"github.com/posnet/posnet/node/chain"
)

const (
	fileKind    = "posnet-saved-network"
	fileVersion = 1

	// maxFileBytes is far above what the objects of one network need: each has at most 1 MiB.
	maxFileBytes = 64 << 20
)

// File is all that a network needs outside its cluster, apart from its continuous backup.
// docs/formats.md#saved-file specifies it.
type File struct {
	Kind    string    `json:"kind"`
	Version int       `json:"version"`
	SavedAt time.Time `json:"savedAt,omitzero"`

	// Namespace and UID are those of the PoSNetwork that was saved.
	Namespace   string     `json:"namespace"`
	UID         string     `json:"uid,omitempty"`
	GenesisHash chain.Hash `json:"genesisHash"`
	// Treasury is the address of the treasury, which outlives its keys. It is empty if the status had none.
	Treasury string `json:"treasury,omitempty"`
	// Block is the highest final block that the operator had recorded. It authenticates a snapshot that has no proof.
	Block Block `json:"block,omitzero"`
	// Image and Validators are for people: no restore uses them.
	Image      string      `json:"image,omitempty"`
	Validators []Validator `json:"validators,omitempty"`

	NamespaceLabels map[string]string `json:"namespaceLabels,omitempty"`

	Network *Object `json:"network"`
	// Objects are Secrets, ConfigMaps and volume claims.
	Objects []*Object `json:"objects"`
}

// Name is that of the network.
func (f *File) Name() string { return f.Network.Metadata.Name }

// find returns nil if the file lacks the object.
func (f *File) find(ref Ref) *Object {
	if i := slices.IndexFunc(f.Objects, func(o *Object) bool { return o.Ref() == ref }); i >= 0 {
		return f.Objects[i]
	}
	return nil
}

// treasuryKey is the private key in base64, or "".
func (f *File) treasuryKey() string {
	return f.find(secret(f.Name() + treasurySuffix)).value(accountKey)
}

// Parse reads a decrypted file, or the backup.json of posnet-operator backup. Its errors quote no secret.
func Parse(text []byte) (*File, error) {
	var head struct {
		Kind    string
		Version int
	}
	if unmarshal(text, &head) != nil {
		return nil, errNoFile
	}

	f := new(File)
	switch {
	case head.Kind == "List":
		if err := f.fromList(text); err != nil {
			return nil, err
		}
	case head.Kind != fileKind:
		return nil, errNoFile
	case head.Version != fileVersion:
		return nil, fmt.Errorf("it has version %d, and this release reads version %d: use a newer kubectl-posnet",
			head.Version, fileVersion)
	default:
		if err := unmarshal(text, f); err != nil {
			return nil, fmt.Errorf("it is damaged: %.200v", err)
		}
	}

	if err := f.check(); err != nil {
		return nil, fmt.Errorf("it is damaged: %w", err)
	}
	f.Network = f.Network.portable()
	for i, o := range f.Objects {
		f.Objects[i] = o.portable()
	}
	return f, nil
}

var errNoFile = errors.New("it is neither a file of kubectl posnet save, nor a backup.json of posnet-operator backup")

// fromList reads a backup.json, which has no token and no Secret that the spec names.
func (f *File) fromList(text []byte) error {
	var list struct{ Items []*Object }
	if unmarshal(text, &list) != nil || slices.Contains(list.Items, nil) {
		return errNoFile
	}
	for _, o := range list.Items {
		if o.Kind == kindNetwork && f.Network == nil {
			f.Network = o
		} else {
			f.Objects = append(f.Objects, o)
		}
	}
	if f.Network == nil {
		return errNoFile
	}

	f.Kind, f.Version, f.Namespace = fileKind, fileVersion, f.Network.Metadata.Namespace
	f.GenesisHash = hashOfGenesis(f.find(configMap(f.Name() + genesisSuffix)))
	return nil
}

// hashOfGenesis is zero unless a ConfigMap, which may be nil, has a genesis.
func hashOfGenesis(stored *Object) (hash chain.Hash) {
	if stored == nil {
		return hash
	}
	if g, err := chain.ParseGenesis([]byte(stored.Data["genesis.json"])); err == nil {
		return g.Hash()
	}
	_ = hash.UnmarshalText([]byte(stored.Metadata.Annotations[genesisHashAnnotation])) // it stays zero
	return hash
}

// validName also keeps kubectl from taking a name for a flag.
var validName = regexp.MustCompile(`^[a-z0-9][-a-z0-9.]{0,252}$`)

func (f *File) check() error {
	switch {
	case f.Network == nil || f.Network.Kind != kindNetwork || f.Network.Spec == nil:
		return errors.New("it has no PoSNetwork")
	case !validName.MatchString(f.Name()) || !validName.MatchString(f.Namespace):
		return errors.New("its network has no valid name and namespace")
	case f.GenesisHash.IsZero():
		return errors.New("it has no genesis hash")
	}

	seen := map[Ref]bool{}
	for i, o := range f.Objects {
		switch {
		case o == nil || o.APIVersion != "v1" || !o.Ref().isData() && o.Kind != kindClaim:
			return fmt.Errorf("object %d is no Secret, ConfigMap or PersistentVolumeClaim", i+1)
		case !validName.MatchString(o.Metadata.Name):
			return fmt.Errorf("object %d has no valid name", i+1)
		case seen[o.Ref()]:
			return fmt.Errorf("it has %s twice", o.Ref())
		}
		seen[o.Ref()] = true
	}
	return nil
}
