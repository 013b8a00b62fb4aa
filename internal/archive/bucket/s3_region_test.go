package bucket

import (
	"fmt"
	"net"
	"net/http"
	"slices"
	"strings"
	"syscall"
	"testing"

	"golang.org/x/sync/errgroup"
)

// serveRegion answers as a server whose bucket is in a region. It refuses the question for the region unless it tells it.
func serveRegion(region string, tells bool) http.HandlerFunc {
	return func(w http.ResponseWriter, r *http.Request) {
		switch {
		case r.URL.Query().Has("location") && tells:
			fmt.Fprintf(w, "<LocationConstraint>%s</LocationConstraint>", region)
		case r.URL.Query().Has("location"):
			refuse(w, http.StatusForbidden, "AccessDenied", "")
		case strings.Contains(r.Header.Get("Authorization"), "/"+region+"/s3/"):
			serveOneObject(w, r)
		case r.Method == http.MethodPut:
			refuse(w, http.StatusBadRequest, "AuthorizationHeaderMalformed", "<Region>"+region+"</Region>")
		default:
			w.Header().Set("X-Amz-Bucket-Region", region)
			refuse(w, http.StatusMovedPermanently, "PermanentRedirect", "")
		}
	}
}

func TestRequestsGoToTheHostOfTheBucketsRegion(t *testing.T) {
	const private = "bucket.vpce-1a2b.s3.eu-west-1.vpce.amazonaws.com"
	for name, c := range map[string]struct {
		bucket, settings, region string
		tells                    bool
		hosts                    string // in the order of their first use, without .amazonaws.com
	}{
		"the server tells the region": {"books", "", "eu-west-1", true, "books.s3 books.s3.eu-west-1"},
		"the question is not allowed": {"books", "", "eu-west-1", false, "books.s3 books.s3.us-east-1 books.s3.eu-west-1"},
		"the region is the cluster's": {"books", "AWS_REGION=us-west-2", "eu-west-1", false, "books.s3.us-west-2 books.s3.eu-west-1"},
		"a new region is set":         {"books", "AWS_REGION=eu-east-9", "eu-east-9", false, "books.s3.eu-east-9"},
		"a new region is told":        {"books", "", "eu-east-9", true, "books.s3 books.s3.eu-east-9"},
		"China":                       {"books", "AWS_REGION=cn-north-1", "cn-north-1", false, "books.s3.cn-north-1.amazonaws.com.cn"},
		"the bucket has a dot":        {"our.books", "AWS_REGION=us-west-2", "eu-west-1", false, "s3.us-west-2 s3.eu-west-1"},
		"the endpoint has the region": {
			"books", "AWS_ENDPOINT_URL=https://s3.eu-west-1.amazonaws.com AWS_REGION=us-west-2", "eu-west-1", false, "books.s3.eu-west-1",
		},
		"a variable asks for IPv6": {
			"books", "AWS_USE_DUALSTACK_ENDPOINT=true", "eu-west-1", true, "books.s3.dualstack.us-east-1 books.s3.dualstack.eu-west-1",
		},
		"the endpoint asks for IPv6": {
			"books", "AWS_ENDPOINT_URL=https://s3.dualstack.eu-west-1.amazonaws.com", "eu-west-1", false, "books.s3.dualstack.eu-west-1",
		},
		"a private endpoint stays": {
			"books", "AWS_ENDPOINT_URL=https://" + private, "eu-west-1", false, "books." + strings.TrimSuffix(private, ".amazonaws.com"),
		},
		"another server stays": {"books", "AWS_ENDPOINT_URL=https://s3.invalid AWS_REGION=here", "eu-west-1", false, "s3.invalid"},
	} {
		t.Run(name, func(t *testing.T) {
			for needs, call := range calls {
				var hosts []string
				b := openInProcess(t, "s3://"+c.bucket+"/web", c.settings, func(w http.ResponseWriter, r *http.Request) {
					hosts = append(hosts, strings.TrimSuffix(r.URL.Host, ".amazonaws.com"))
					serveRegion(c.region, c.tells)(w, r)
				})
				must(t, call(t.Context(), b))
				first := len(hosts)
				must(t, call(t.Context(), b))

				if len(hosts) != first+1 {
					t.Errorf("%s: the second call made %d requests, want one", needs, len(hosts)-first)
				}
				if got := strings.Join(slices.Compact(hosts), " "); got != c.hosts {
					t.Errorf("%s went to %s, want %s", needs, got, c.hosts)
				}
			}
		})
	}
}

// onlyDualStack is a network that reaches no other host.
type onlyDualStack struct{ next http.RoundTripper }

func (n onlyDualStack) RoundTrip(r *http.Request) (*http.Response, error) {
	if !strings.Contains(r.URL.Host, ".dualstack.") {
		return nil, &net.OpError{Op: "dial", Err: syscall.ENETUNREACH}
	}
	return n.next.RoundTrip(r)
}

func TestANetworkThatReachesOnlyDualStackHostsKeepsWorking(t *testing.T) {
	for _, settings := range []string{"", "AWS_REGION=us-west-2", "AWS_ENDPOINT_URL=https://s3.eu-west-1.amazonaws.com"} {
		for needs, call := range calls {
			b := openInProcess(t, "s3://books/web", settings, serveRegion("eu-west-1", false))
			b.guard.next = onlyDualStack{b.guard.next}
			for range 2 {
				if err := call(t.Context(), b); err != nil {
					t.Errorf("%s with %q: %v", needs, settings, err)
				}
			}
		}
	}
}

func TestParallelReadsAllFollowTheRegion(t *testing.T) {
	b := openInProcess(t, "s3://books/web", "", serveRegion("eu-west-1", false))
	var readers errgroup.Group
	for range 64 {
		readers.Go(func() error { return calls[mayGet](t.Context(), b) })
	}
	must(t, readers.Wait())
}

func TestARegionIsFollowedOnceAndOnlyIfItIsAName(t *testing.T) {
	for named, want := range map[string]int{"eu-west-%d": 2, "other.invalid/%d": 1} {
		requests := 0
		b := openInProcess(t, "s3://books/web", "AWS_REGION=us-west-2", func(w http.ResponseWriter, _ *http.Request) {
			requests++
			refuse(w, http.StatusMovedPermanently, "PermanentRedirect", "<Region>"+fmt.Sprintf(named, requests)+"</Region>")
		})
		wantError(t, calls[mayGet](t.Context(), b), "set AWS_REGION")
		if requests != want {
			t.Errorf("%s: got %d requests, want %d", named, requests, want)
		}
	}
}
