package retained

import (
	"fmt"
	"maps"
	"math/rand/v2"
	"slices"
	"testing"
	"time"
)

// owner plays what can happen to one owner's network, and marks its volumes as the operator does.
type owner struct {
	*cluster
	name, namespace string
	replicas        int
	recoveries      []string
	// right are the volumes on which the network must return, by claim.
	right map[string]string
	// claims is when each claim was created.
	claims map[string]time.Time
	// files are all that the owner has saved.
	files []Return
}

type cluster struct {
	random  *rand.Rand
	now     time.Time
	volumes []Volume
	log     []string
}

const deskClaim, backupClaim = "web-desk-finance", "books"

func validatorClaim(ordinal int) string { return fmt.Sprintf("data-web-%d", ordinal) }

func (c *cluster) tick() time.Time {
	c.now = c.now.Add(time.Minute)
	return c.now
}

// provision makes a claim with a volume that holds nothing yet.
func (o *owner) provision(namespace, claim string) string {
	v := Volume{Name: fmt.Sprintf("pv-%d", len(o.volumes)), Namespace: namespace, Claim: claim, Created: o.tick()}
	v.Mark = Update(nil, Mark{Role: roleOf(claim), Network: "web", Claim: claim, Namespaces: []string{namespace}, Since: v.Created}, o.now)
	o.volumes = append(o.volumes, v)
	return v.Name
}

func roleOf(claim string) Role {
	if claim == backupClaim {
		return Backup
	}
	return RoleOf("web", claim)
}

func (o *owner) volume(name string) *Volume {
	return &o.volumes[slices.IndexFunc(o.volumes, func(v Volume) bool { return v.Name == name })]
}

// see marks a volume that has the chain.
func (o *owner) see(name string, since time.Time, inSet bool) {
	v := o.volume(name)
	v.Namespace = o.namespace
	v.Mark = Update(v.Mark, Mark{
		Role: roleOf(v.Claim), Network: "web", Claim: v.Claim, Namespaces: []string{o.namespace}, Treasury: o.name,
		Chain: "chain", InSet: inSet && roleOf(v.Claim) == Validator, Recoveries: o.recoveries, Since: since,
	}, o.tick())
}

// replace gives a claim a new volume, which takes over.
func (o *owner) replace(claim string) {
	o.right[claim] = o.provision(o.namespace, claim)
	o.claims[claim] = o.now
	o.see(o.right[claim], o.claims[claim], false)
	o.see(o.right[claim], o.claims[claim], true)
}

func (o *owner) running() (claims []string) {
	for ordinal := range o.replicas {
		claims = append(claims, validatorClaim(ordinal))
	}
	return append(claims, deskClaim, backupClaim)
}

func (o *owner) seeAll() {
	for _, claim := range o.running() {
		o.see(o.right[claim], o.claims[claim], true)
	}
}

// addRecovery ends the volumes of the pods that were scaled away.
func (o *owner) addRecovery() {
	o.recoveries = append(slices.Clip(o.recoveries), fmt.Sprintf("%s-%d", o.name, len(o.recoveries)))
	maps.DeleteFunc(o.right, func(claim, _ string) bool { return !slices.Contains(o.running(), claim) })
}

func (o *owner) anyNamespace() string { return fmt.Sprintf("%s-%d", o.name, o.random.IntN(3)) }

func (o *owner) act() {
	claim := validatorClaim(o.random.IntN(o.replicas))
	actions := []struct {
		name string
		do   func()
	}{
		{"resets a pod", func() { o.replace(claim) }},
		{"replaces the desk's claim", func() { o.replace(deskClaim) }},
		{"resets a pod that never gets stake", func() {
			o.see(o.provision(o.namespace, claim), o.now, false)
		}},
		{"scales", func() {
			o.replicas = 1 + o.random.IntN(5)
			for _, claim := range o.running() {
				if o.right[claim] == "" {
					o.replace(claim)
				}
			}
		}},
		{"recovers", func() {
			o.addRecovery()
			o.seeAll()
		}},
		{"restores the backup", func() {
			o.namespace, o.replicas = o.anyNamespace(), 1+o.random.IntN(5)
			o.addRecovery()
			for _, claim := range o.running() {
				o.replace(claim)
			}
		}},
		{"rehearses, or makes an attempt that never begins", func() {
			namespace := o.anyNamespace()
			for ordinal := range 1 + o.random.IntN(6) {
				o.provision(namespace, validatorClaim(ordinal))
			}
			o.provision(namespace, backupClaim)
		}},
		{"returns", func() {
			o.namespace = o.anyNamespace()
			for _, claim := range slices.Sorted(maps.Keys(o.right)) {
				o.claims[claim] = o.tick()
			}
			o.seeAll()
		}},
		{"saves", o.save},
	}

	action := actions[o.random.IntN(len(actions))]
	action.do()
	o.log = append(o.log, o.name+" "+action.name)
}

func (o *owner) save() {
	o.files = append(o.files, Return{
		Network: "web", Namespace: o.namespace, Target: o.anyNamespace(), Chain: "chain", Treasury: o.name,
		Recoveries: o.recoveries, Saved: maps.Clone(o.right), SavedAt: o.tick(),
	})
}

// returns are those with each file, and the one without a file.
func (o *owner) returns() []Return {
	return append(slices.Clip(o.files), Return{Network: "web", Namespace: o.namespace, Target: o.namespace})
}

// play returns two owners of one chain, whose networks have the same name, after a history.
func play(seed uint64) []*owner {
	c := &cluster{random: rand.New(rand.NewPCG(seed, 0)), now: time.Unix(1e9, 0)}
	var owners []*owner
	for _, name := range []string{"acme", "globex"} {
		o := &owner{
			cluster: c, name: name, namespace: name + "-0", replicas: 1 + c.random.IntN(4),
			right: map[string]string{}, claims: map[string]time.Time{},
		}
		for _, claim := range o.running() {
			o.replace(claim)
		}
		o.save()
		owners = append(owners, o)
	}
	for range c.random.IntN(16) {
		owners[c.random.IntN(2)].act()
	}
	return owners
}

func takenBy(choice Choice) map[string]string {
	taken := map[string]string{}
	for _, v := range choice.Taken {
		taken[v.Claim] = v.Name
	}
	return taken
}

func TestAfterAnyHistoryEachFileAndNoFileReturnOnTheLastVolumes(t *testing.T) {
	t.Parallel()
	for seed := range uint64(300) {
		for _, o := range play(seed) {
			o.random.Shuffle(len(o.volumes), func(i, j int) { o.volumes[i], o.volumes[j] = o.volumes[j], o.volumes[i] })
			for _, r := range o.returns() {
				choice, err := Choose(r, o.volumes)
				if err != nil || len(choice.Doubts) > 0 || !maps.Equal(takenBy(choice), o.right) {
					t.Fatalf("seed %d, after %q:\n%+v\ntakes %v with the doubts %v and the error %v, want %v",
						seed, o.log, r, takenBy(choice), choice.Doubts, err, o.right)
				}
			}
		}
	}
}

func TestNoSupersededVolumeIsTakenIfItsMarkIsMissing(t *testing.T) {
	t.Parallel()
	for seed := range uint64(300) {
		o := play(seed)[0]
		for i, v := range o.volumes {
			if o.right[v.Claim] != v.Name && o.random.IntN(2) == 0 {
				o.volumes[i].Mark = nil
			}
		}

		for _, r := range o.returns() {
			choice, err := Choose(r, o.volumes)
			if err != nil {
				t.Fatalf("seed %d: %v", seed, err)
			}
			for _, v := range choice.Taken {
				if o.right[v.Claim] != v.Name {
					t.Fatalf("seed %d, after %q:\n%+v\ntakes %+v, want %v", seed, o.log, r, v, o.right)
				}
			}
			for _, name := range o.right {
				if !has(choice.Taken, name) && !has(choice.Doubts, name) {
					t.Fatalf("seed %d, after %q:\n%+v\nneither takes nor lists %s", seed, o.log, r, name)
				}
			}
		}
	}
}
