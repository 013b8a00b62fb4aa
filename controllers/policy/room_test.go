package policy_test

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/controllers/policy"
)

func TestAVolumeThatFillsIsReportedWithTheRemediesThatWork(t *testing.T) {
	t.Parallel()
	type scene struct {
		disk   policy.Disk
		volume policy.VolumeFacts
		room   policy.RoomFacts
	}
	withBackup := func(s *scene) { s.room.HasBackup, s.room.BackupIsCurrent, s.room.KeepBlocks = true, true, 100 }

	for name, c := range map[string]struct {
		change     func(*scene)
		want, lack []string // nothing is wanted: there is no warning
	}{
		"by default": {
			change: func(*scene) {}, want: []string{"validator 1", "spec.storage.maxSize", "spec.backup", "only copy"}, lack: []string{"machine"},
		},
		"just below the limit": {change: func(s *scene) { s.disk.Used = 59 * gi }},
		"just below it, and reported before": {
			change: func(s *scene) { s.disk.Used, s.room.Reported = 57*gi, true }, want: []string{"60 %"},
		},
		"pruning makes room":     {change: func(s *scene) { withBackup(s); s.disk.Prunable = 40 * gi }},
		"it will grow":           {change: func(s *scene) { s.volume.MaxSize = 200 * gi }},
		"it is being enlarged":   {change: func(s *scene) { s.volume.Size = 150 * gi }},
		"it has reached maxSize": {change: func(s *scene) { s.volume.MaxSize = 100 * gi }, want: []string{"raise spec.storage.maxSize"}},
		"its class allows no growth": {
			change: func(s *scene) { s.volume.MaxSize, s.room.Refusal = 200*gi, "must support resize" },
			want:   []string{"must support resize"}, lack: []string{"set spec.storage.maxSize"},
		},
		"the claim is the user's": {change: func(s *scene) { s.volume.MaxSize, s.disk.Fixed = 200*gi, true }, want: []string{"yourself"}},
		"the backup fails": {
			change: func(s *scene) { withBackup(s); s.room.BackupIsCurrent = false },
			want:   []string{"repair the backup"}, lack: []string{"keepBlocks"},
		},
		"block 1 is gone":      {change: func(s *scene) { s.room.HasPruned = true }, want: []string{"spec.backup", "export the books first"}},
		"it keeps many blocks": {change: func(s *scene) { s.room.KeepBlocks = 5000 }, want: []string{"lower spec.storage.keepBlocks"}},
		"the state takes the room": {
			change: func(s *scene) { s.disk.State = 58 * gi }, want: []string{"spec.storage.size"}, lack: []string{"keepBlocks", "backup"},
		},
		"it is an archive pod": {
			change: func(s *scene) { s.room.Archives = 2 }, want: []string{"spec.storage.size"}, lack: []string{"keepBlocks", "backup"},
		},
		"the storage has no quotas": {change: func(s *scene) { s.disk.Free = 900 * gi }, want: []string{"the machine's disk is filling"}},
		"the machine has less than the claim asks for": {
			change: func(s *scene) { s.volume.MaxSize, s.disk.Used, s.disk.Free, s.disk.Size = 200*gi, 7*gi, 3*gi, 10*gi },
			want:   []string{"the machine's disk is filling", "free or add space"}, lack: []string{"maxSize"},
		},
	} {
		s := scene{
			disk:   policy.Disk{Ordinal: 1, Used: 62 * gi, Size: 100 * gi, Free: 38 * gi, State: gi, Capacity: 100 * gi, FullIn: -1},
			volume: policy.VolumeFacts{Size: 100 * gi, Asked: []int64{100 * gi}},
		}
		c.change(&s)
		s.volume.Disks = []policy.Disk{s.disk}
		s.room.Volumes = policy.Volumes(s.volume)

		got := s.room.Warning(func([]int32) string { return "enlarge it yourself" })
		if (got == "") != (len(c.want) == 0) {
			t.Errorf("%s: the warning is %q", name, got)
		}
		for _, text := range c.want {
			if !strings.Contains(got, text) {
				t.Errorf("%s: the warning lacks %q: %s", name, text, got)
			}
		}
		for _, text := range c.lack {
			if strings.Contains(got, text) {
				t.Errorf("%s: the warning has %q: %s", name, text, got)
			}
		}
	}
}
