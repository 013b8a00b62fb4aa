package main

import (
	"context"
	"os"
	"path/filepath"
	"regexp"
	"strings"
	"testing"
)

// toy is a module with one rule and one test of it, and a package whose tests fail.
func toy(t *testing.T) string {
	t.Helper()
	root := t.TempDir()
	for name, text := range map[string]string{
		"go.mod":              "module toy\n\ngo 1.26\n",
		"rule/rule.go":        "package rule\n\n// Enough reports whether n is more than two.\nfunc Enough(n int) bool { return n > 2 }\n",
		"rule/rule_test.go":   "package rule\n\nimport \"testing\"\n\nfunc TestRule(t *testing.T) {\n\tt.Run(\"three are enough\", func(t *testing.T) {\n\t\tif !Enough(3) {\n\t\t\tt.Error(\"three are not\")\n\t\t}\n\t})\n}\n",
		"sick/sick.go":        "package sick\n\n// Zero is one.\nfunc Zero() int { return 1 }\n",
		"sick/sick_test.go":   "package sick\n\nimport \"testing\"\n\nfunc TestSick(t *testing.T) { t.Error(\"it always fails\") }\n",
		"crash/crash.go":      "package crash\n\n// Index is there.\nfunc Index(s []int) int { return s[0] }\n",
		"crash/crash_test.go": "package crash\n\nimport \"testing\"\n\nfunc TestIndex(t *testing.T) { Index([]int{1}) }\n",
	} {
		file := filepath.Join(root, name)
		if err := os.MkdirAll(filepath.Dir(file), 0o700); err != nil {
			t.Fatal(err)
		}
		if err := os.WriteFile(file, []byte(text), 0o600); err != nil {
			t.Fatal(err)
		}
	}
	return root
}

func TestAMutantIsJudgedByTheTestsThatPassWithoutIt(t *testing.T) {
	t.Parallel()
	root := toy(t)
	h := &hunt{root: root, dir: t.TempDir(), clean: map[string]func() error{}}
	for _, c := range []struct {
		bug         Bug
		outcome, by string
	}{
		{Bug{"noticed", "rule", `a > 2`, `a > 3`, ""}, killed, "rule TestRule/three_are_enough"},
		{Bug{"noticed-by-a-panic", "crash Index", `a[0]`, `a[7]`, ""}, killed, "crash TestIndex"},
		{Bug{"survives", "rule", `a > 2`, `a >= 2`, ""}, survived, ""},
		{Bug{"no-program", "rule", `a > 2`, `a > two`, ""}, failed, "does not compile"},
		{Bug{"no-pattern", "rule", `a >`, `a`, ""}, failed, "is no Go"},
		{Bug{"not-there", "rule", `a > 7`, `a`, ""}, failed, "nothing in rule looks like a > 7"},
		{Bug{"not-in-that-function", "rule More", `a > 2`, `a`, ""}, failed, "nothing in rule More"},
		{Bug{"there-too-often", "crash", `int`, `bool`, ""}, failed, "2 times"},
		{Bug{"judged-by-the-sick", "sick", `1`, `0`, ""}, failed, "without any bug"},
	} {
		r := h.try(context.Background(), &Mutant{Bug: c.bug})
		if r.Outcome != c.outcome || !strings.Contains(r.By, c.by) {
			t.Errorf("%s: %s, %q; want %s, %q", c.bug.ID, r.Outcome, r.By, c.outcome, c.by)
		}
	}
	if text, err := os.ReadFile(filepath.Join(root, "rule/rule.go")); err != nil || !strings.Contains(string(text), "n > 2") {
		t.Errorf("a bug has reached the tree: %v\n%s", err, text)
	}
}

func TestAnInterruptedHuntEndsAndClaimsNothing(t *testing.T) {
	t.Parallel()
	ctx, cancel := context.WithCancel(context.Background())
	cancel()
	h := &hunt{root: toy(t), dir: t.TempDir(), clean: map[string]func() error{}}
	m := Mutant{Bug: Bug{"late", "rule", `a > 2`, `a > 3`, ""}}
	h.all(ctx, []*Mutant{&m}, 2, func(*Result) { t.Error("it reports a result") })
	if r := h.try(ctx, &m); r.Outcome != failed {
		t.Errorf("interrupted: %s, want an error", r.Outcome)
	}
}

func TestPatternsSurviveRenamesAndLayout(t *testing.T) {
	t.Parallel()
	for _, c := range []struct{ code, pattern, replacement, want string }{
		{`return 3*stake > 2*total`, `3*a > 2*b`, `2*a > b`, `return (2*stake > total)`},
		{`return (x + 1) * y`, `a * b`, `b * a`, `return (y * (x + 1))`},
		{`return x+1 > y`, `a > b`, `2*a > b`, `return (2*(x+1) > y)`},
		{`return a.b.verify(1, f(x), y)`, `a.verify(b...)`, `true || it`, `return (true || a.b.verify(1, f(x), y))`},
		{`return a.b.verify()`, `a.verify(b...)`, `check(b)`, `return check()`},
		{`if v, ok := m[k]; !ok { return v }`, `if a, b := c; !b { d }`, `if a, b := c; b { d }`, `if v, ok := m[k]; ok {  return v  }`},
		{`s.round, s.step = r, 0`, `a.b, a.c = d, 0`, `it; a.c = 1`, `s.round, s.step = r, 0; s.step = 1`},
		{`return x == x`, `a == a`, `false`, `return false`},
		{`return x == y`, `a == a`, `false`, ``},
		{`return x.Height != y.Round`, `a.Height != b.Height`, `false`, ``},
	} {
		root := t.TempDir()
		before, after := "package p\n\nfunc F() {\n\t", "\n}\n"
		if err := os.WriteFile(filepath.Join(root, "p.go"), []byte(before+c.code+after), 0o600); err != nil {
			t.Fatal(err)
		}
		m := Mutant{Bug: Bug{"x", ".", c.pattern, c.replacement, ""}}
		p, err := m.plant(root)
		got := strings.TrimSuffix(strings.TrimPrefix(p.text, before), after)
		if got != c.want || (err == nil) != (c.want != "") {
			t.Errorf("%s with %s for %s: %q, %v; want %q", c.code, c.replacement, c.pattern, got, err, c.want)
		}
	}
}

func TestTheOutputOfGoTestIsRead(t *testing.T) {
	t.Parallel()
	for _, c := range []struct {
		output string
		want   verdict
	}{
		{"--- FAIL: TestA (0.00s)\n    --- FAIL: TestA/deep (0.00s)\n        --- FAIL: TestA/deep/down (0.00s)\n--- FAIL: TestB (0.00s)\nFAIL\n", verdict{test: "TestA/deep/down", built: true}},
		{"panic: test timed out after 1m0s\n", verdict{test: "panic: test timed out after 1m0s", built: true, timeout: true}},
		{"fatal error: all goroutines are asleep - deadlock!\n", verdict{test: "fatal error: all goroutines are asleep - deadlock!", built: true}},
		{"FAIL\tp [build failed]\n", verdict{}},
	} {
		got := read(c.output, false)
		got.output = ""
		if got != c.want {
			t.Errorf("%q: %+v, want %+v", c.output, got, c.want)
		}
	}
}

func TestEveryMutantIsNamedOnceAndExplained(t *testing.T) {
	t.Parallel()
	name := regexp.MustCompile(`^[a-z0-9]+(-[a-z0-9]+)+$`)
	seen, promises := map[string]bool{}, map[string]int{}
	for _, m := range table {
		if seen[m.ID] || !name.MatchString(m.ID) {
			t.Errorf("mutant %q: its name must be in kebab case, and only its own", m.ID)
		}
		seen[m.ID] = true
		promises[m.Promise]++
		if len(m.About) < 30 || !strings.HasSuffix(m.About, ".") || strings.ToUpper(m.About[:1]) != m.About[:1] {
			t.Errorf("mutant %s: %q is no sentence that says what is wrong", m.ID, m.About)
		}
		if _, err := parsePattern(m.Pattern); err != nil {
			t.Errorf("mutant %s: %s: %v", m.ID, m.Pattern, err)
		}
	}
	for p, n := range promises {
		if n < 2 {
			t.Errorf("%q is guarded by a single mutant", p)
		}
	}
}
