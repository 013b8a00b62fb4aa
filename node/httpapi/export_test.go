package httpapi

import (
	"math"

	"github.com/labstack/echo/v4"
)

// BySize is the cost of a route whose handler charges by the size of the request or the answer.
const BySize = bySize

// Routes lists the routes, for a test that compares them with the specification.
func (s *Server) Routes() []*echo.Route { return s.echo.Routes() }

// DeclaredCosts returns the cost of each endpoint and page, by its method and path.
func (s *Server) DeclaredCosts() map[string]int {
	costs := map[string]int{}
	for _, e := range s.endpoints() {
		costs[e.method+" "+e.path] = e.cost
	}
	if s.opts.Site != nil {
		for _, p := range s.opts.Site.Pages() {
			costs[p.Method+" "+p.Path] = p.Costs
		}
	}
	return costs
}

// Counted returns how many requests the rate limit now holds against all clients.
func (s *Server) Counted() int {
	s.clients.mu.Lock()
	defer s.clients.mu.Unlock()

	total := 0
	for _, bucket := range s.clients.buckets {
		total += s.clients.burst - int(math.Round(bucket.Tokens()))
	}
	return total
}
