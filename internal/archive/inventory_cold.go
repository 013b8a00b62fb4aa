package archive

import "github.com/posnet/posnet/internal/archive/bucket"

// ColdObject returns the location of an object that a restore may need, and that its last listing has shown in cold
// storage. It is empty if there is none. Snapshots that may be deleted do not count.
func (v *Inventory) ColdObject() string {
	tiered, hasClasses := v.archive.cfg.Bucket.(bucket.Tiered)
	if !hasClasses {
		return ""
	}

	needed := []string{"", recoveriesDir}
	for _, d := range v.dirs {
		needed = append(needed, branchDir(d.branch.id)+prefixName(d.prefix))
	}
	for _, base := range v.snapshots.bases {
		needed = append(needed, base.Name())
	}
	if newest := v.snapshots.newest; newest != nil {
		needed = append(needed, newest.Name())
	}

	for _, dir := range needed {
		if name := tiered.ColdIn(v.archive.key(dir)); name != "" {
			return v.archive.Location(dir + name)
		}
	}
	return ""
}
