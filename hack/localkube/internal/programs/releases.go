package programs

import (
	"archive/tar"
	"compress/gzip"
	"context"
	"crypto/sha256"
	"encoding/hex"
	"errors"
	"fmt"
	"io"
	"net"
	"net/http"
	"os"
	"path"
	"path/filepath"
	"runtime"
	"strings"
	"time"

	"github.com/dustin/go-humanize"

	"github.com/posnet/posnet/hack/localkube/internal/progress"
)

// Releases are the addresses below which the makers of the programs publish their releases.
type Releases struct{ Kubernetes, Etcd, CoreDNS, Helm string }

// Official are the addresses that the makers name.
var Official = Releases{
	Kubernetes: "https://dl.k8s.io/release",
	Etcd:       "https://github.com/etcd-io/etcd/releases/download",
	CoreDNS:    "https://github.com/coredns/coredns/releases/download",
	Helm:       "https://get.helm.sh",
}

// The versions beside Kubernetes are those that hack/localkube/kube and hack/tools pin.
const (
	etcdVersion    = "3.7.5"
	corednsVersion = "1.15.0"
	helmVersion    = "4.3.3"
)

// release is one published file.
type release struct {
	program string // it is, or that it holds if it is an archive
	url     string
	sums    string // address of the file with its SHA-256 sum
}

func (r release) file() string { return path.Base(r.url) }

func (r release) archive() bool { return r.file() != r.program }

// list names the files that make up a set of programs.
func (rs Releases) list(v Version, arch string) []release {
	var all []release
	for _, program := range []string{"kube-apiserver", "kube-controller-manager", "kube-scheduler", "kube-proxy", "kubelet", "kubectl"} {
		url := fmt.Sprintf("%s/v%s/bin/linux/%s/%s", rs.Kubernetes, v.Number, arch, program)
		all = append(all, release{program, url, url + ".sha256"})
	}
	etcd := rs.Etcd + "/v" + etcdVersion
	coredns := fmt.Sprintf("%s/v%s/coredns_%s_linux_%s.tgz", rs.CoreDNS, corednsVersion, corednsVersion, arch)
	helm := fmt.Sprintf("%s/helm-v%s-linux-%s.tar.gz", rs.Helm, helmVersion, arch)
	return append(all,
		release{"etcd", fmt.Sprintf("%s/etcd-v%s-linux-%s.tar.gz", etcd, etcdVersion, arch), etcd + "/SHA256SUMS"},
		release{"coredns", coredns, coredns + ".sha256"},
		release{"helm", helm, helm + ".sha256sum"})
}

var (
	// errUnreachable says that a publisher cannot be reached from this machine at all.
	errUnreachable = errors.New("the releases cannot be reached")
	errNotFound    = errors.New("there is no such file")
)

// download fills dir with the official releases.
func (s Store) download(ctx context.Context, report *progress.Reporter, dir string) error {
	transport := http.DefaultTransport.(*http.Transport).Clone()
	transport.DialContext = (&net.Dialer{Timeout: 10 * time.Second}).DialContext
	transport.ResponseHeaderTimeout = time.Minute
	client := &http.Client{Transport: transport}
	defer client.CloseIdleConnections()
	for _, r := range s.Releases.list(s.Version, runtime.GOARCH) {
		err := report.Step(ctx, "download "+r.file(), func(ctx context.Context, step *progress.Step) error { return r.fetch(ctx, client, dir, step) })
		if errors.Is(err, errNotFound) && strings.HasPrefix(r.url, s.Releases.Kubernetes+"/") {
			return fmt.Errorf("there is no release of Kubernetes %s (%w): %s", s.Version.Number, err, whichExist)
		}
		if err != nil {
			return err
		}
	}
	return nil
}

// fetch places the release's program in dir once its sum has proved right.
func (r release) fetch(ctx context.Context, client *http.Client, dir string, step *progress.Step) error {
	sums, err := get(ctx, client, r.sums)
	if err != nil {
		return err
	}
	defer sums.Body.Close()
	text, err := io.ReadAll(io.LimitReader(sums.Body, 1<<20))
	if err != nil {
		return fmt.Errorf("the download of %s broke off (%w): try again", r.sums, err)
	}
	want, err := sumOf(r.file(), string(text))
	if err != nil {
		return fmt.Errorf("%s: %w", r.sums, err)
	}
	answer, err := get(ctx, client, r.url)
	if err != nil {
		return err
	}
	defer answer.Body.Close()
	file, err := os.OpenFile(filepath.Join(dir, r.file()), os.O_CREATE|os.O_RDWR|os.O_TRUNC, 0o755)
	if err != nil {
		return fmt.Errorf("keep a download: %w", err)
	}
	defer file.Close()
	hash := sha256.New()
	counter := &counter{step: step, total: answer.ContentLength}
	if _, err := io.Copy(io.MultiWriter(file, hash, counter), answer.Body); err != nil {
		return fmt.Errorf("the download of %s broke off after %s (%w): try again", r.url, humanize.IBytes(uint64(counter.done)), err)
	}
	if got := hex.EncodeToString(hash.Sum(nil)); got != want {
		return fmt.Errorf("%s is not what its maker published: its SHA-256 sum is %s, and %s says %s", r.url, got, r.sums, want)
	}
	if !r.archive() {
		return nil
	}
	defer os.Remove(file.Name())
	return unpack(file, r.program, dir)
}

func get(ctx context.Context, client *http.Client, url string) (*http.Response, error) {
	req, err := http.NewRequestWithContext(ctx, http.MethodGet, url, nil)
	if err != nil {
		return nil, fmt.Errorf("form the request for %s: %w", url, err)
	}
	answer, err := client.Do(req)
	switch {
	case ctx.Err() != nil:
		return nil, ctx.Err()
	case err != nil:
		return nil, fmt.Errorf("%w: %w", errUnreachable, err)
	case answer.StatusCode == http.StatusOK:
		return answer, nil
	}
	answer.Body.Close()
	if answer.StatusCode == http.StatusNotFound {
		return nil, fmt.Errorf("%s: %w", url, errNotFound)
	}
	return nil, fmt.Errorf("%s answers %s: try again later", url, answer.Status)
}

// sumOf finds the sum of file in a published list: lines of a sum and a name, or one sum alone.
func sumOf(file, list string) (string, error) {
	for line := range strings.Lines(list) {
		words := strings.Fields(line)
		if len(words) == 0 || len(words) == 2 && path.Base(strings.TrimPrefix(words[1], "*")) != file || len(words) > 2 {
			continue
		}
		if sum, err := hex.DecodeString(words[0]); err == nil && len(sum) == sha256.Size {
			return strings.ToLower(words[0]), nil
		}
	}
	return "", fmt.Errorf("it holds no SHA-256 sum of %s", file)
}

// unpack takes one program out of an archive.
func unpack(archive io.ReadSeeker, program, dir string) error {
	if _, err := archive.Seek(0, io.SeekStart); err != nil {
		return fmt.Errorf("read the archive of %s: %w", program, err)
	}
	unzipped, err := gzip.NewReader(archive)
	if err != nil {
		return fmt.Errorf("read the archive of %s: %w", program, err)
	}
	for files := tar.NewReader(unzipped); ; {
		header, err := files.Next()
		if err != nil {
			return fmt.Errorf("find %s in its archive: %w", program, err)
		}
		if header.Typeflag != tar.TypeReg || path.Base(header.Name) != program {
			continue
		}
		out, err := os.OpenFile(filepath.Join(dir, program), os.O_CREATE|os.O_WRONLY|os.O_TRUNC, 0o755)
		if err != nil {
			return fmt.Errorf("unpack %s: %w", program, err)
		}
		_, err = io.Copy(out, files)
		if err := errors.Join(err, out.Close()); err != nil {
			return fmt.Errorf("unpack %s: %w", program, err)
		}
		return nil
	}
}

// counter shows how much of a download is there.
type counter struct {
	step        *progress.Step
	done, total int64
}

func (c *counter) Write(data []byte) (int, error) {
	c.done += int64(len(data))
	if c.total > 0 {
		c.step.Detail("%s of %s", humanize.IBytes(uint64(c.done)), humanize.IBytes(uint64(c.total)))
	} else {
		c.step.Detail("%s", humanize.IBytes(uint64(c.done)))
	}
	return len(data), nil
}
