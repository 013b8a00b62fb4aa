package main

import (
	"flag"
	"fmt"
	"slices"
	"strconv"
	"strings"
	"time"
)

// checked is a flag whose value is checked as it is read.
type checked[T any] struct {
	value  *T
	parse  func(string) (T, error)
	format func(T) string
}

func (c checked[T]) Set(text string) error {
	value, err := c.parse(text)
	if err == nil {
		*c.value = value
	}
	return err
}

func (c checked[T]) String() string {
	if c.value == nil { // package flag asks a zero value
		return ""
	}
	return c.format(*c.value)
}

// bounds are the least and the greatest value of a number.
type bounds struct{ least, most int }

func (b bounds) parse(text string) (int, error) {
	n, err := strconv.Atoi(text)
	if err != nil || n < b.least || n > b.most {
		return 0, fmt.Errorf("give a number from %d to %d", b.least, b.most)
	}
	return n, nil
}

func numberVar(f *flag.FlagSet, p *int, name string, value int, b bounds, usage string) {
	*p = value
	f.Var(checked[int]{p, b.parse, strconv.Itoa}, name, usage)
}

func durationVar(f *flag.FlagSet, p *time.Duration, name string, value, least time.Duration, usage string) {
	*p = value
	parse := func(text string) (time.Duration, error) {
		d, err := time.ParseDuration(text)
		if err != nil || d < least {
			return 0, fmt.Errorf("give a time of %s or more, such as 30s", least)
		}
		return d, nil
	}
	f.Var(checked[time.Duration]{p, parse, time.Duration.String}, name, usage)
}

// listVar declares a list of different items, with commas between them.
func listVar[T comparable](f *flag.FlagSet, p *[]T, name string, value []T, parseItem func(string) (T, error), usage string) {
	*p = value
	parse := func(text string) ([]T, error) {
		var list []T
		for word := range strings.SplitSeq(text, ",") {
			item, err := parseItem(word)
			if err != nil {
				return nil, err
			}
			if slices.Contains(list, item) {
				return nil, fmt.Errorf("it names %s twice", word)
			}
			list = append(list, item)
		}
		return list, nil
	}
	format := func(list []T) string { return strings.ReplaceAll(strings.Trim(fmt.Sprint(list), "[]"), " ", ",") }
	f.Var(checked[[]T]{p, parse, format}, name, usage)
}

// choicesVar declares a list of some of the choices. By default it has all.
func choicesVar(f *flag.FlagSet, p *[]string, name string, choices []string, usage string) {
	listVar(f, p, name, choices, func(word string) (string, error) {
		if !slices.Contains(choices, word) {
			return "", fmt.Errorf("choose from %s", strings.Join(choices, ", "))
		}
		return word, nil
	}, usage)
}
