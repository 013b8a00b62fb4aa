package cache

import (
	"testing"

	"pgregory.net/rapid"
)

func TestACacheHasTheLastValueOfAKeyOrNone(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		room := rapid.IntRange(0, 150).Draw(t, "room")
		c, last := New[int, int](room), map[int]int{}
		anyKey := rapid.IntRange(0, 200)
		check := func(key int, got *int) {
			want, put := last[key]
			if got != nil && (!put || *got != want) {
				t.Fatalf("key %d has the value %d, want %d (put: %t)", key, *got, want, put)
			}
			if got == nil && put && len(last) <= room {
				t.Fatalf("key %d is lost, although all %d keys fit", key, len(last))
			}
		}
		put := func(key int) {
			last[key]++
			c.Put(key, last[key])
			if got := c.Get(key); got == nil || *got != last[key] {
				t.Fatalf("key %d does not have the value that was just put", key)
			}
		}
		t.Repeat(map[string]func(*rapid.T){
			"put": func(t *rapid.T) { put(anyKey.Draw(t, "key")) },
			"get all, and perhaps put": func(t *rapid.T) {
				keys, puts, next := rapid.SliceOfN(anyKey, 0, 3*group).Draw(t, "keys"), rapid.Bool().Draw(t, "puts"), 0
				c.GetAll(len(keys), func(i int) int { return keys[i] }, func(i int, value *int) {
					if i != next {
						t.Fatalf("key number %d is visited, want %d", i, next)
					}
					next++
					if check(keys[i], value); puts {
						put(keys[i])
					}
				})
				if next != len(keys) {
					t.Fatalf("%d of %d keys are visited", next, len(keys))
				}
			},
			"": func(t *rapid.T) {
				held := 0
				for key := range last {
					if c.index[c.find(key, c.hash(key))].number != 0 { // Get would mark it as used
						held++
					}
				}
				if want := min(len(last), max(room, 1)); held != want || c.n != want {
					t.Fatalf("%d keys are found in %d entries, want %d", held, c.n, want)
				}
			},
		})
	})
}

func TestKeysInUseStayWhileOthersComeAndGo(t *testing.T) {
	t.Parallel()
	const room, inUse = 128, 60
	c := New[int, struct{}](room)
	for key := range inUse {
		c.Put(key, struct{}{})
	}
	for other := range 600 {
		c.Put(1000+other, struct{}{})
		for key := 0; key < inUse && other%30 == 0; key++ {
			if c.Get(key) == nil {
				t.Fatalf("after %d others, key %d is lost, which is used all the time", other+1, key)
			}
		}
	}
	if c.Get(1000) != nil {
		t.Error("the oldest unused key is still there")
	}
}

// Slots are hints from an earlier time: entries may have been replaced since, also during the call.
func TestAnySlotGivesTheValueOfTheKey(t *testing.T) {
	t.Parallel()
	rapid.Check(t, func(t *rapid.T) {
		c := New[int, int](rapid.IntRange(1, 100).Draw(t, "room"))
		keys := rapid.SliceOfN(rapid.IntRange(0, 150), 1, 200).Draw(t, "keys")
		slots := rapid.SliceOfN(rapid.Uint32Range(0, 120), len(keys), len(keys)).Draw(t, "slots")

		for range 3 {
			c.GetAllAt(len(keys), func(i int) (int, Slot) { return keys[i], slots[i] }, func(i int, slot Slot, value *int) {
				if want := c.Get(keys[i]); value != want || (slot == 0) != (want == nil) {
					t.Fatalf("key %d with slot %d: entry %p in slot %d, want %p", keys[i], slots[i], value, slot, want)
				}
				if value == nil {
					c.Put(keys[i], i)
					return
				}
				slots[i] = slot
			})
		}
	})
}

func TestAKeyInItsSlotTakesNoSearch(t *testing.T) {
	t.Parallel()
	c := New[int, int](1000)
	for key := range 1000 {
		c.Put(key, -key)
	}
	slots := make([]Slot, 1000)
	key := func(i int) (int, Slot) { return i, slots[i] }
	c.GetAllAt(len(slots), key, func(i int, slot Slot, _ *int) { slots[i] = slot })

	clear(c.index) // no search can find anything now
	for i, slot := range slots {
		c.PutAt(i, slot, 2*i)
		if value := c.GetAt(i, slot); value == nil || *value != 2*i {
			t.Fatalf("key %d was not changed in slot %d", i, slot)
		}
	}
	c.GetAllAt(len(slots), key, func(i int, _ Slot, value *int) {
		if value == nil || *value != 2*i {
			t.Fatalf("key %d was not found in slot %d", i, slots[i])
		}
	})
}
