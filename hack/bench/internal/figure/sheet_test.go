package figure

import (
	"math"
	"strings"
	"testing"
)

func TestASheetIsTablesAndThenOneLineOfJSON(t *testing.T) {
	t.Parallel()
	s := &Sheet{Machine: Machine{CPU: "cpu", Cores: 2, Filesystem: "ext4"}, Version: "v1"}
	loads := s.Table("loads", "load", Column("rate", "a second"), Column("p50", "p50 ms"))
	loads.Add("small", "small one", 12345.6, 1.234).Remark = "a remark"
	loads.Add("large", "large", 12.34, math.NaN())
	s.Table("empty", "nothing")
	s.Table("disk", "disk").Add("bytes", "bytes", 3)

	want := `
posnet v1 on 2 cores (cpu), ext4

LOAD       a second  p50 ms
small one  12,346    1.23    a remark
large      12.3      -

DISK
bytes  3

{"figures":{"disk":{"bytes":3},"loads":{"large":{"p50":null,"rate":12.34},"small":{"p50":1.234,"rate":12345.6}}},` +
		`"machine":{"cpu":"cpu","cores":2,"filesystem":"ext4"},"version":"v1"}
`
	var got strings.Builder
	if err := s.Write(&got); err != nil || got.String() != want {
		t.Errorf("got (%v)\n%s\nwant\n%s", err, &got, want)
	}
}

func TestASheetWithoutRowsWritesNothing(t *testing.T) {
	t.Parallel()
	s := &Sheet{}
	s.Table("empty", "nothing")

	var got strings.Builder
	if err := s.Write(&got); err != nil || got.Len() > 0 {
		t.Errorf("got %q (%v)", &got, err)
	}
}

func TestWhatWasNotMeasuredIsNoNumber(t *testing.T) {
	t.Parallel()
	if Measured(MedianOf(nil)) || Measured(PercentMore(1, 0)) || Measured(math.Inf(1)) {
		t.Error("a missing figure counts as measured")
	}
	if median, percent := MedianOf([]float64{9, 1, 2}), PercentMore(3, 2); median != 2 || percent != 50 {
		t.Errorf("got %v and %v, want 2 and 50", median, percent)
	}
}
