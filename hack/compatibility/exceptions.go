package compatibility

import (
	_ "embed"
	"errors"
	"fmt"
	"regexp"
	"slices"
	"strings"

	"sigs.k8s.io/yaml"
)

// ExceptionList is the text of exceptions.yaml.
//
//go:embed exceptions.yaml
var ExceptionList []byte

type exception struct {
	Surface     string   `json:"surface"`
	Differences []string `json:"differences"`
	// Changelog announces the break: an item of the changelog, or its first line, without the dash.
	Changelog string `json:"changelog"`
	// Reviewed replaces Changelog for changed validation rules that break nothing, and says why they do not.
	Reviewed string `json:"reviewed"`
}

// ParseExceptions returns the differences that a list accepts, by surface. Each break must be announced in the
// changelog, above the section of the given release. That part is not always called Unreleased: the commit of a release
// has renamed it already.
func ParseExceptions(list []byte, changelog, release string) (map[string][]string, error) {
	var exceptions []exception
	if err := yaml.UnmarshalStrict(list, &exceptions); err != nil {
		return nil, fmt.Errorf("parse exceptions.yaml: %w", err)
	}
	unreleased, _, found := strings.Cut(changelog, "\n## "+release+"\n")
	if !found {
		return nil, fmt.Errorf("CHANGELOG.md has no section %s", release)
	}

	accepted := map[string][]string{}
	for i, e := range exceptions {
		if err := e.check(unreleased); err != nil {
			return nil, fmt.Errorf("entry %d of exceptions.yaml: %w", i+1, err)
		}
		accepted[e.Surface] = append(accepted[e.Surface], e.Differences...)
	}
	return accepted, nil
}

func (e exception) check(unreleased string) error {
	isBreak := func(difference string) bool { return !strings.Contains(difference, reviewRules) }
	switch {
	case !slices.ContainsFunc(Surfaces, func(s Surface) bool { return s.Name == e.Surface }):
		return fmt.Errorf("there is no surface %q", e.Surface)
	case len(e.Differences) == 0:
		return errors.New("it has no differences")
	case e.Reviewed != "" && slices.ContainsFunc(e.Differences, isBreak):
		return errors.New("only changed rules can be reviewed: a break needs its line of the changelog")
	case e.Reviewed == "" && !announces(unreleased, e.Changelog):
		return fmt.Errorf("the unreleased section of CHANGELOG.md lacks the line %q", e.Changelog)
	}
	return nil
}

// listItem matches an item of a Markdown list, with its indented further lines.
var listItem = regexp.MustCompile(`(?m)^- (.+)((?:\n +\S.*)*)`)

// announces reports whether a text has a line as an item, or as the first line of one. White space does not count.
func announces(text, line string) bool {
	words := strings.Fields(line)
	for _, item := range listItem.FindAllStringSubmatch(text, -1) {
		first, rest := item[1], item[2]
		if slices.Equal(words, strings.Fields(first)) || slices.Equal(words, strings.Fields(first+rest)) {
			return true
		}
	}
	return false
}

// Entry returns the text with which exceptions.yaml accepts differences, once its line of the changelog is filled in.
func Entry(surface string, differences []string) string {
	var text strings.Builder
	fmt.Fprintf(&text, "- surface: %s\n  changelog: >-\n    %s\n  differences:\n", surface, linePlaceholder)
	for _, difference := range differences {
		fmt.Fprintf(&text, "    - %q\n", difference)
	}
	return text.String()
}

const linePlaceholder = "THE LINE OF CHANGELOG.md, WITHOUT ITS DASH"
