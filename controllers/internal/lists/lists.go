// Package lists has the operations on slices that package slices lacks.
package lists

import "slices"

// Filter is a new list of the elements that match.
func Filter[T any](list []T, matches func(T) bool) []T {
	return slices.DeleteFunc(slices.Clone(list), func(one T) bool { return !matches(one) })
}

// Every reports whether each element matches. It is true for an empty list.
func Every[T any](list []T, matches func(T) bool) bool {
	return len(Filter(list, matches)) == len(list)
}

// Find is the first element that matches; the zero value if none does.
func Find[T any](list []T, matches func(T) bool) (found T) {
	if i := slices.IndexFunc(list, matches); i >= 0 {
		found = list[i]
	}
	return found
}
