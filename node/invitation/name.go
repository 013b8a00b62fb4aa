package invitation

// maxNameBytes is the limit of Kubernetes.
const maxNameBytes = 253

// IsName reports whether a ConfigMap can have this name. [Parse] accepts any name, and the fingerprint does not cover it.
func IsName(name string) bool { return len(name) <= maxNameBytes && namePattern.MatchString(name) }
