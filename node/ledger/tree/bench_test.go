package tree

import (
	"fmt"
	"math/rand/v2"
	"testing"
)

// BenchmarkApply measures one block's batch, with its commit: updates of random existing keys in a tree held in memory.
func BenchmarkApply(b *testing.B) {
	for _, leaves := range []int{10_000, 100_000, 1_000_000} {
		b.Run(fmt.Sprintf("leaves=%d", leaves), func(b *testing.B) { // so that -bench can leave out the large one
			f := planted(b, leaves)
			for _, batch := range []int{1, 1_000, 5_000} {
				b.Run(fmt.Sprintf("batch=%d", batch), func(b *testing.B) { applies(b, f, leaves, batch) })
			}
		})
	}
}

// planted is a tree of so many leaves.
func planted(b *testing.B, leaves int) *Flat {
	b.Helper()
	f := NewFlat(nil)
	for lo := 0; lo < leaves; lo += 50_000 {
		var updates []Update
		for i := lo; i < min(lo+50_000, leaves); i++ {
			updates = append(updates, set1(numbered("key", i), numbered("value", i)))
		}
		mustCommit(b, f, f.Version()+1, updates)
	}
	return f
}

func applies(b *testing.B, f *Flat, leaves, batch int) {
	b.Helper()
	rnd := rand.New(rand.NewPCG(1, 2))
	updates := make([]Update, batch)
	b.ReportAllocs()
	for b.Loop() {
		b.StopTimer()
		for i := range updates {
			updates[i] = set1(numbered("key", rnd.IntN(leaves)), numbered("new", rnd.Int()))
		}
		b.StartTimer()
		mustCommit(b, f, f.Version()+1, updates)
	}
	b.ReportMetric(float64(b.Elapsed().Nanoseconds())/float64(b.N*batch), "ns/update")
	b.ReportMetric(float64(f.Bytes())/float64(leaves), "B/leaf")
}

func BenchmarkProve(b *testing.B) {
	f := planted(b, 100_000)
	key, value := numbered("key", 0), numbered("value", 0)
	b.Run("make", func(b *testing.B) {
		for b.Loop() {
			if _, err := f.Path(key).Prove(nil); err != nil {
				b.Fatal(err)
			}
		}
	})
	b.Run("verify", func(b *testing.B) {
		p, err := f.Path(key).Prove(nil)
		if err != nil {
			b.Fatal(err)
		}
		for b.Loop() {
			if err := VerifyInclusion(f.Root(), key, value, p); err != nil {
				b.Fatal(err)
			}
		}
	})
}
