//go:build unix

// Package s3test runs a real MinIO for a test, in a temporary directory. It takes the program from PATH, where
// hack/scripts/gotest.sh puts it.
package s3test

import (
	"context"
	"crypto/rand"
	"io"
	"net/netip"
	"os"
	"os/exec"
	"path/filepath"
	"runtime"
	"slices"
	"strings"
	"syscall"
	"testing"

	"github.com/minio/minio-go/v7"
	"github.com/minio/minio-go/v7/pkg/credentials"

	"github.com/posnet/posnet/hack/testing/process"
	"github.com/posnet/posnet/hack/testing/require"
)

// Bucket exists on every server.
const Bucket = "books"

// Server is a MinIO that ends with the test. It keeps its port and its data when it restarts. Its methods can fail the
// test, so only the test's goroutine may call them.
type Server struct {
	Endpoint             string // http://HOST:PORT
	AccessKey, SecretKey string
	Client               *minio.Client // has all rights

	t       testing.TB
	program string
	dir     string
	address netip.AddrPort // the console has the next port, on loopback
	cmd     *exec.Cmd      // nil: it is down
	ended   chan struct{}  // is closed when cmd has exited
}

// New starts a server on loopback, with an empty [Bucket]. It skips the test with -short, and outside CI if MinIO is
// not installed.
func New(t testing.TB) *Server {
	t.Helper()
	return NewAt(t, netip.MustParseAddr("127.0.0.1"))
}

// NewAt is [New] for another address of this machine.
func NewAt(t testing.TB, host netip.Addr) *Server {
	t.Helper()
	s := &Server{t: t, program: findProgram(t), dir: t.TempDir()}
	s.address = netip.AddrPortFrom(host, uint16(process.Ports(t, 2)))
	s.Endpoint = "http://" + s.address.String()
	s.AccessKey = "posnet"
	s.SecretKey = rand.Text()

	var err error
	s.Client, err = minio.New(s.address.String(), &minio.Options{
		Creds: credentials.NewStaticV4(s.AccessKey, s.SecretKey, ""), Region: "us-east-1", MaxRetries: 1,
	})
	s.must(err)

	t.Cleanup(s.Kill)
	s.Start()
	s.must(s.Client.MakeBucket(t.Context(), Bucket, minio.MakeBucketOptions{}))
	return s
}

func findProgram(t testing.TB) string {
	t.Helper()
	if testing.Short() {
		t.Skip("needs MinIO, and runs without -short only: make test-all")
	}

	program, err := exec.LookPath("minio")
	if err == nil {
		return program
	}
	require.Missing(t, "needs MinIO: put minio on PATH, or run the test with hack/scripts/gotest.sh, which installs it")
	return ""
}

func (s *Server) must(err error) {
	s.t.Helper()
	if err != nil {
		s.t.Fatalf("MinIO: %v", err)
	}
}

// URL is that of an archive in [Bucket].
func (s *Server) URL(prefix string) string { return "s3://" + Bucket + "/" + prefix }

// Env has the variables, as NAME=VALUE, that lead a process to this server whatever the user's own settings are.
func (s *Server) Env() []string {
	return []string{
		"AWS_ENDPOINT_URL=" + s.Endpoint, "AWS_ENDPOINT_URL_S3=", "AWS_REGION=", "AWS_DEFAULT_REGION=", "AWS_CA_BUNDLE=",
		"AWS_ACCESS_KEY_ID=" + s.AccessKey, "AWS_SECRET_ACCESS_KEY=" + s.SecretKey, "AWS_SESSION_TOKEN=",
		"AWS_EC2_METADATA_DISABLED=true",
	}
}

// Setenv sets [Server.Env] for a test that is not parallel.
func (s *Server) Setenv(t testing.TB) {
	for _, variable := range s.Env() {
		name, value, _ := strings.Cut(variable, "=")
		t.Setenv(name, value)
	}
}

// Objects returns the content of all objects in [Bucket], by name.
func (s *Server) Objects() map[string][]byte {
	s.t.Helper()
	objects := map[string][]byte{}
	for info := range s.Client.ListObjectsIter(s.t.Context(), Bucket, minio.ListObjectsOptions{Recursive: true}) {
		s.must(info.Err)
		object, err := s.Client.GetObject(s.t.Context(), Bucket, info.Key, minio.GetObjectOptions{})
		s.must(err)
		objects[info.Key], err = io.ReadAll(object)
		s.must(err)
		s.must(object.Close())
	}
	return objects
}

// Start starts a server that is down, and waits until it answers.
func (s *Server) Start() {
	s.t.Helper()
	logFile := filepath.Join(s.dir, "log")
	log, err := os.OpenFile(logFile, os.O_CREATE|os.O_APPEND|os.O_WRONLY, 0o600)
	s.must(err)
	defer log.Close()

	cmd := process.Command(context.Background(), s.program, "server", filepath.Join(s.dir, "data"), "--quiet",
		"--address", s.address.String(), "--console-address", process.Loopback(int(s.address.Port())+1),
		"--certs-dir", filepath.Join(s.dir, "certs"))
	cmd.Env = slices.DeleteFunc(cmd.Env, func(variable string) bool { return strings.HasPrefix(variable, "MINIO_") })
	cmd.Env = append(cmd.Env, "HOME="+s.dir, "MINIO_UPDATE=off", "MINIO_BROWSER=off",
		"MINIO_ROOT_USER="+s.AccessKey, "MINIO_ROOT_PASSWORD="+s.SecretKey)
	cmd.Stdout = log
	cmd.Stderr = log
	s.launch(cmd)

	err = process.Poll(s.t.Context(), process.Patience, func(ctx context.Context) error {
		_, err := s.Client.ListBuckets(ctx)
		return err
	})
	if err != nil {
		text, _ := os.ReadFile(logFile)
		s.t.Fatalf("MinIO does not answer: %v\n%s", err, text[max(0, len(text)-4000):])
	}
}

func (s *Server) launch(cmd *exec.Cmd) {
	started := make(chan error)
	ended := make(chan struct{})
	go func() {
		// The server ends with the thread that starts it, so no other goroutine may take that thread and end it.
		runtime.LockOSThread()
		defer runtime.UnlockOSThread()

		started <- cmd.Start()
		_ = cmd.Wait() // its exit code is of no interest
		close(ended)
	}()
	s.must(<-started)

	s.cmd = cmd
	s.ended = ended
}

// Stop shuts the server down, if it runs, and waits for it.
func (s *Server) Stop() { s.end(syscall.SIGTERM) }

// Kill ends the server with SIGKILL, if it runs, and waits for it.
func (s *Server) Kill() { s.end(syscall.SIGKILL) }

func (s *Server) end(signal syscall.Signal) {
	if s.cmd == nil {
		return
	}
	_ = s.cmd.Process.Signal(signal) // fails only if it has exited
	<-s.ended
	s.cmd = nil
}
