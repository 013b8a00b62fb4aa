package deskapi

import (
	"errors"
	"net/url"
	"strings"

	"github.com/posnet/posnet/node/chain"
)

// IsLink tells a link from the name of a file or a payment.
func IsLink(text string) bool {
	lower := strings.ToLower(text)
	return strings.HasPrefix(lower, "http://") || strings.HasPrefix(lower, "https://")
}

// BaseURL checks the URL of a desk, and returns it in the form in which two are compared.
func BaseURL(written string) (string, error) {
	u, err := url.Parse(written)
	switch {
	case err != nil || !IsLink(written) || u.Hostname() == "":
		return "", errors.New("write the URL of a desk like https://desk.example.com")
	case u.User != nil || u.RawQuery != "" || u.Fragment != "":
		return "", errors.New("the URL of a desk has no user, query or fragment")
	}
	return u.Scheme + "://" + strings.ToLower(u.Host) + strings.TrimRight(u.EscapedPath(), "/"), nil
}

// SplitLink returns the [BaseURL] of a link's desk, and the ID of its request. It ignores a query and a fragment.
func SplitLink(link string) (desk string, id chain.Hash, err error) {
	if end := strings.IndexAny(link, "?#"); end >= 0 {
		link = link[:end]
	}
	base, id, ok := cutID(link)
	if !ok {
		return "", id, errors.New("the link of a request ends with /requests/ and 64 hexadecimal digits: is it whole?")
	}
	desk, err = BaseURL(base)
	return desk, id, err
}

// cutID removes a [PagePath] from the end of a link or a path.
func cutID(link string) (before string, id chain.Hash, ok bool) {
	before, text, found := strings.CutLast(link, pagesPath)
	if !found {
		return "", id, false
	}
	err := id.UnmarshalText([]byte(text))
	return before, id, err == nil
}
