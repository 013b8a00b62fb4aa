package main

import (
	"errors"
	"flag"
	"io"
	"strings"
	"testing"
)

func TestEveryCommandHasHelpAndAQuickForm(t *testing.T) {
	t.Parallel()
	var list strings.Builder
	if _, err := choose([]string{"help"}, &list); !errors.Is(err, flag.ErrHelp) {
		t.Fatal(err)
	}

	names := []string{"chain", "curve"}
	for _, c := range commands {
		names = append(names, c.name)
	}
	for _, name := range names {
		if !strings.Contains(list.String(), "  "+name+" ") {
			t.Errorf("the list of commands lacks %s", name)
		}
		var help strings.Builder
		if _, err := choose([]string{name, "--help"}, &help); !errors.Is(err, flag.ErrHelp) || !strings.Contains(help.String(), "-port") {
			t.Errorf("%s --help: %v and\n%s", name, err, &help)
		}
		if do, err := choose([]string{name, "--quick"}, io.Discard); err != nil || do == nil {
			t.Errorf("%s --quick: %v", name, err)
		}
	}
}

func TestFlagsWinOverQuickWhereverTheyStand(t *testing.T) {
	t.Parallel()
	r, err := commands[0].parse(strings.Fields("--rounds 5 --quick --callers 8,3"), io.Discard)
	if err != nil {
		t.Fatal(err)
	}
	for name, want := range map[string]string{"rounds": "5", "callers": "8,3", "duration": "1s", "other": "last"} {
		if got := r.flags.Lookup(name).Value.String(); got != want {
			t.Errorf("--%s is %s, want %s", name, got, want)
		}
	}
}

func TestAWrongCommandLineSaysWhatWouldBeRight(t *testing.T) {
	t.Parallel()
	for args, want := range map[string]string{
		"":                             "name a command",
		"speed":                        "bench help lists them",
		"payments --parts link":        "choose from headline, clients, run, cost, statement, links",
		"payments --parts cost,cost":   "names cost twice",
		"payments --callers 1,,8":      "from 1 to 1000",
		"payments --rounds 0":          "from 1 to 100",
		"payments --port 65500":        "from 1024 to 65416",
		"payments links":               `"links" is no flag`,
		"deals --duration 5":           "a time of 1s or more",
		"micro --packages -exec=false": "such as ./node/keys",
	} {
		if _, err := choose(strings.Fields(args), io.Discard); err == nil || !strings.Contains(err.Error(), want) {
			t.Errorf("%q: got %v, want an error with %q", args, err, want)
		}
	}
}
