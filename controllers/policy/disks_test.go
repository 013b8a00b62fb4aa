package policy_test

import (
	"math"
	"slices"
	"testing"

	"pgregory.net/rapid"

	"github.com/posnet/posnet/controllers/policy"
)

const (
	mi = int64(1) << 20
	gi = int64(1) << 30
)

// disk of validator 0, of which a part is used and that is never full.
func disk(size int64, percent int64) policy.Disk {
	return policy.Disk{Size: size, Used: size / 100 * percent, FullIn: -1}
}

func TestVolumesGrowByThemselves(t *testing.T) {
	t.Parallel()
	smallAndFull := policy.Disk{Size: 180 * mi, Used: 180 * mi, Free: 64 * mi, FullIn: -1}
	soon := policy.Disk{Size: 10 * gi, Used: 6 * gi, FullIn: 3600}
	for name, c := range map[string]struct {
		facts       policy.VolumeFacts
		meant, grow int64
	}{
		"nothing asks for it":          {policy.VolumeFacts{Size: 10 * gi, MaxSize: 40 * gi, Asked: []int64{10 * gi, 10 * gi}, Disks: []policy.Disk{disk(10*gi, 79)}}, 10 * gi, 10 * gi},
		"one is more than 80 % full":   {policy.VolumeFacts{Size: 10 * gi, MaxSize: 40 * gi, Asked: []int64{10 * gi, 10 * gi}, Disks: []policy.Disk{disk(10*gi, 20), disk(10*gi, 82)}}, 10 * gi, 15 * gi},
		"one is full within a day":     {policy.VolumeFacts{Size: 10 * gi, MaxSize: 40 * gi, Asked: []int64{10 * gi}, Disks: []policy.Disk{soon}}, 10 * gi, 15 * gi},
		"half of it is free still":     {policy.VolumeFacts{Size: 10 * gi, MaxSize: 40 * gi, Asked: []int64{10 * gi}, Disks: []policy.Disk{{Size: 10 * gi, Used: 4 * gi, FullIn: 3600}}}, 10 * gi, 10 * gi},
		"it is not allowed":            {policy.VolumeFacts{Size: 10 * gi, Asked: []int64{10 * gi}, Disks: []policy.Disk{soon}}, 10 * gi, 10 * gi},
		"to whole Gi":                  {policy.VolumeFacts{Size: 15 * gi, MaxSize: 40 * gi, Asked: []int64{15 * gi}, Disks: []policy.Disk{disk(15*gi, 90)}}, 15 * gi, 23 * gi},
		"to whole Mi":                  {policy.VolumeFacts{Size: 101 * mi, MaxSize: gi, Asked: []int64{101 * mi}, Disks: []policy.Disk{disk(101*mi, 90)}}, 101 * mi, 152 * mi},
		"no further than allowed":      {policy.VolumeFacts{Size: 10 * gi, MaxSize: 12 * gi, Asked: []int64{10 * gi}, Disks: []policy.Disk{disk(10*gi, 90)}}, 10 * gi, 12 * gi},
		"the first has grown":          {policy.VolumeFacts{Size: 10 * gi, MaxSize: 40 * gi, Asked: []int64{15 * gi, 10 * gi}, Disks: []policy.Disk{disk(10*gi, 90), disk(10*gi, 90)}}, 15 * gi, 15 * gi},
		"its file system has not yet":  {policy.VolumeFacts{Size: 10 * gi, MaxSize: 40 * gi, Asked: []int64{15 * gi, 15 * gi}, Disks: []policy.Disk{soon}}, 15 * gi, 15 * gi},
		"and it is full again":         {policy.VolumeFacts{Size: 10 * gi, MaxSize: 40 * gi, Asked: []int64{15 * gi, 15 * gi}, Disks: []policy.Disk{disk(15*gi, 90)}}, 15 * gi, 23 * gi},
		"a disk shared with a machine": {policy.VolumeFacts{Size: 10 * gi, MaxSize: 40 * gi, Asked: []int64{10 * gi}, Disks: []policy.Disk{disk(900*gi, 60)}}, 10 * gi, 10 * gi},
		"a small one is full":          {policy.VolumeFacts{Size: 256 * mi, MaxSize: gi, Asked: []int64{256 * mi}, Disks: []policy.Disk{smallAndFull}}, 256 * mi, 384 * mi},
		"and is being enlarged":        {policy.VolumeFacts{Size: 256 * mi, MaxSize: gi, Asked: []int64{384 * mi}, Disks: []policy.Disk{smallAndFull}}, 384 * mi, 384 * mi},
		"maxSize was taken away":       {policy.VolumeFacts{Size: 10 * gi, Asked: []int64{15 * gi, 15 * gi}}, 15 * gi, 15 * gi},
		"a user enlarged one by hand":  {policy.VolumeFacts{Size: 10 * gi, Asked: []int64{10 * gi, 50 * gi}}, 10 * gi, 10 * gi},
		"before there is a claim":      {policy.VolumeFacts{Size: 10 * gi, MaxSize: 40 * gi}, 10 * gi, 10 * gi},
		"a size that nobody has":       {policy.VolumeFacts{Size: math.MaxInt64 - 5, MaxSize: math.MaxInt64, Asked: []int64{math.MaxInt64 - 5}, Disks: []policy.Disk{disk(math.MaxInt64, 90)}}, math.MaxInt64 - 5, math.MaxInt64},
	} {
		if got := policy.Volumes(c.facts); got.Target != c.meant || got.Grow != c.grow {
			t.Errorf("%s: %+v, want %d and %d", name, got, c.meant, c.grow)
		}
	}
}

// Whatever nodes report, volumes never shrink, and never grow by themselves beyond what is allowed.
func TestVolumesStayWithinWhatIsAllowed(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		size := rapid.Int64Range(1, math.MaxInt64)
		f := policy.VolumeFacts{Size: size.Draw(t, "size"), Asked: rapid.SliceOf(size).Draw(t, "asked")}
		if rapid.Bool().Draw(t, "grows") {
			f.MaxSize = rapid.Int64Range(f.Size, math.MaxInt64).Draw(t, "most")
		}
		for range rapid.IntRange(0, 4).Draw(t, "disks") {
			f.Disks = append(f.Disks, policy.Disk{Size: size.Draw(t, "has"), Used: size.Draw(t, "used"), FullIn: rapid.Int64Min(-1).Draw(t, "full in")})
		}
		d := policy.Volumes(f)
		if d.Largest < d.Target || len(f.Asked) > 0 && d.Largest < slices.Max(f.Asked) {
			t.Fatalf("nodes read %d: %+v", d.Largest, f)
		}
		least := f.Size
		if len(f.Asked) > 0 {
			least = max(least, slices.Min(f.Asked))
		}
		if d.Target < least || d.Grow < d.Target || d.Grow > max(least, f.MaxSize) {
			t.Fatalf("%+v gives %+v", f, d)
		}
	})
}

func TestNearlyFullDisksAreReportedADayBefore(t *testing.T) {
	t.Parallel()
	const hour = 3600
	for name, c := range map[string]struct {
		disk policy.Disk
		most int64
		want bool
	}{
		"never full":                     {policy.Disk{Size: 10 * gi, FullIn: -1}, 0, false},
		"in two days":                    {policy.Disk{Size: 10 * gi, FullIn: 48 * hour}, 0, false},
		"in 23 hours":                    {policy.Disk{Size: 10 * gi, FullIn: 23 * hour}, 0, true},
		"full":                           {policy.Disk{Size: 10 * gi, FullIn: 0}, 0, true},
		"in 30 hours":                    {policy.Disk{Size: 10 * gi, FullIn: 30 * hour}, 0, false},
		"in 30 hours, and was less":      {policy.Disk{Size: 10 * gi, FullIn: 30 * hour, Reported: true}, 0, true},
		"in 40 hours, and was less":      {policy.Disk{Size: 10 * gi, FullIn: 40 * hour, Reported: true}, 0, false},
		"it grows by itself":             {policy.Disk{Size: 10 * gi, Used: 6 * gi, FullIn: hour}, 20 * gi, false},
		"it grows, as declared":          {policy.Disk{Size: 5 * gi, FullIn: hour}, 0, false},
		"it has grown as far as allowed": {policy.Disk{Size: 10 * gi, FullIn: hour}, 10 * gi, true},
	} {
		f := policy.VolumeFacts{Size: 10 * gi, MaxSize: c.most, Asked: []int64{10 * gi}, Disks: []policy.Disk{c.disk}}
		if got := len(policy.Volumes(f).NearlyFull) == 1; got != c.want {
			t.Errorf("%s: nearly full is %t, want %t", name, got, c.want)
		}
	}
}
