package pgtest

import (
	"os"
	"path/filepath"
)

// Copy returns a server that is down, with a physical copy of this one's data. It stands for a backup, or for a replica
// that lacks all later commits.
func (s *Server) Copy() *Server {
	s.t.Helper()
	other := newServer(s.t, socketOnly)
	s.t.Cleanup(other.remove)

	backup := other.command("pg_basebackup", "--dbname", s.URL(), "--pgdata", "data", "--checkpoint", "fast", "--no-sync")
	if out, err := backup.CombinedOutput(); err != nil {
		s.t.Fatalf("pg_basebackup: %v\n%s", err, out)
	}
	return other
}

// RestartFrom restarts the server with the data of a [Server.Copy], which loses them.
func (s *Server) RestartFrom(backup *Server) {
	s.t.Helper()
	s.Stop()
	s.must(os.RemoveAll(filepath.Join(s.dir, "data")))
	s.must(os.Rename(filepath.Join(backup.dir, "data"), filepath.Join(s.dir, "data")))
	s.Start()
}

// RestartAsStandby restarts the server as one that only answers queries.
func (s *Server) RestartAsStandby() {
	s.t.Helper()
	s.Stop()
	s.must(os.WriteFile(filepath.Join(s.dir, "data", "standby.signal"), nil, 0o644))
	s.Start()
}
