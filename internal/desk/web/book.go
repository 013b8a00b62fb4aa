package web

import (
	"context"
	"sync"

	"github.com/posnet/posnet/internal/pay/addressbook"
)

// bookKey is the key of a page's address book in its context.
type bookKey struct{}

// withBook returns the context of a page. The page reads the file of the address book at most once, so all its names agree.
func (s *site) withBook(ctx context.Context) context.Context {
	return context.WithValue(ctx, bookKey{}, sync.OnceValues(s.desk.Book))
}

// bookOf is [desk.Desk.Book] for the page of a context.
func bookOf(ctx context.Context) (book *addressbook.Book, isStale bool) {
	read, _ := ctx.Value(bookKey{}).(func() (*addressbook.Book, bool)) // [site.handle] has set it
	return read()
}
