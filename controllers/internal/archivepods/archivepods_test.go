package archivepods_test

import (
	"fmt"
	"slices"
	"strings"
	"testing"

	"github.com/posnet/posnet/controllers/internal/archivepods"
)

type Network = archivepods.Network

// pods have their blocks from the given heights on.
func pods(firsts ...int64) (list []archivepods.Pod) {
	for i, first := range firsts {
		list = append(list, archivepods.Pod{Name: fmt.Sprintf("web-%d", i), Ordinal: int32(i), First: first})
	}
	return list
}

func TestTheServiceLeadsToThePodsWithTheMostHistory(t *testing.T) {
	t.Parallel()
	for name, c := range map[string]struct {
		network Network
		want    []int32
	}{
		"no archive pods":                   {Network{Pods: pods(1, 1)}, nil},
		"only archive pods":                 {Network{Pods: pods(1, 1, 1), Archives: 2}, []int32{0, 1}},
		"more archives than pods":           {Network{Pods: pods(1, 1), Archives: 9}, []int32{0, 1}},
		"one archive pod lacks blocks":      {Network{Pods: pods(50, 1, 1), Archives: 2}, []int32{1}},
		"no pod prunes":                     {Network{Pods: pods(1, 50, 1), KeepsAll: true}, []int32{0, 2}},
		"only another pod has all blocks":   {Network{Pods: pods(50, 20, 1), Archives: 1}, []int32{2}},
		"the archive pod has no blocks yet": {Network{Pods: pods(0, 1), Archives: 1}, []int32{1}},
		"no pod has all blocks":             {Network{Pods: pods(50, 40, 30), Archives: 2}, []int32{1}},
		"nothing is known":                  {Network{Pods: pods(0, 0), Archives: 2}, nil},
	} {
		var got []int32
		for _, p := range c.network.Pods {
			if c.network.Serves(p.Ordinal) {
				got = append(got, p.Ordinal)
			}
		}
		if !slices.Equal(got, c.want) {
			t.Errorf("%s: the Service leads to %v, want %v", name, got, c.want)
		}
	}
}

func TestTheProblemSaysWhereTheMissingBlocksAre(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		network Network
		missing int64
		says    string
	}{
		{Network{Pods: pods(1, 0, 50), Archives: 2}, 0, ""},
		{Network{Pods: pods(50, 1), KeepsAll: true}, 0, ""},
		{Network{Pods: pods(50, 1), Archives: 2}, 49, "web-0 lacks blocks 1 to 49; web-1 has them: while it is ready, reset web-0"},
		{Network{Pods: pods(50, 9, 1), Archives: 1}, 49, "web-2 has them until it prunes: set spec.storage.archives to 3"},
		{Network{Pods: pods(50, 9), Archives: 1}, 49, "no backup is known"},
		{Network{Pods: pods(50), Archives: 1, BackupFirst: 1, BackupLast: 49}, 49, "but the backup has"},
		{Network{Pods: pods(50), Archives: 1, BackupFirst: 20, BackupLast: 90}, 49, "the backup has blocks 20 to 49"},
		{Network{Pods: pods(50), Archives: 1, BackupFirst: 50, BackupLast: 90}, 49, "no backup is known"},
		{Network{Pods: pods(2, 3, 4, 5, 6, 7), Archives: 6}, 6, "web-3 lacks blocks 1 to 4, 2 more lack blocks; "},
	} {
		got := c.network.Problem()
		if !strings.Contains(got, c.says) || (got == "") != (c.says == "") {
			t.Errorf("%+v: the problem is %q, want %q", c.network, got, c.says)
		}
		if got := c.network.MissingBlocks(); got != c.missing {
			t.Errorf("%+v: %d blocks are missing, want %d", c.network, got, c.missing)
		}
	}
}
