package deskcmd_test

import (
	"bytes"
	"fmt"
	"io/fs"
	"net/http"
	"net/url"
	"os"
	"path/filepath"
	"strings"
	"testing"

	"filippo.io/age"

	"github.com/posnet/posnet/hack/testing/clitest"
	"github.com/posnet/posnet/internal/archive"
	"github.com/posnet/posnet/internal/archive/bucket"
	"github.com/posnet/posnet/internal/desk/deskapi"
	"github.com/posnet/posnet/node/chain"
)

// awaitsRecords returns the files of the desk's records, once it has written so many versions.
func (o *office) awaitsRecords(want int) (page deskapi.Records) {
	o.t.Helper()
	o.until(func() error {
		if err := o.getJSON(deskapi.RecordsPath, &page); err != nil || len(page.Files) >= want {
			return err
		}
		return fmt.Errorf("the desk has %d records, want %d", len(page.Files), want)
	})
	return page
}

func TestADeskGetsItsRecordsBackFromAnArchive(t *testing.T) {
	t.Parallel()
	o := newOffice(t)
	o.completes(o.invoice("invoice-17"))
	o.write("run.csv", "to;amount;Status\n"+o.Worker.Address.String()+";5;on hold\n")
	rejected := o.propose("run-3", "deal", "--parts", "run.csv", "--allow-no-memo", "--asset", euro, "--ignore-column", "Status")
	o.post(rejected+"/reject", url.Values{"reason": {"the mill has sent no goods"}})
	waiting := o.invoice("invoice-18")
	page := o.awaitsRecords(2)

	// A read-only token suffices, and a cursor leaves out what has been read.
	if a := o.get(auditorsToken, deskapi.RecordsPath+"?after="+page.Cursor); a.StatusCode != http.StatusOK || strings.Contains(a.text, "files") {
		t.Errorf("after the cursor, the desk answers %d: %s", a.StatusCode, a.text)
	}
	if all := bytes.Join(page.Files, nil); bytes.Contains(all, []byte("on hold")) || bytes.Contains(all, []byte("invoice-18")) {
		t.Errorf("the records have an unused value, or a request that waits:\n%s", all)
	}

	identity, err := age.GenerateHybridIdentity()
	o.must(err)
	o.write("backup.key", identity.String()+"\n")
	directory, err := bucket.Open(o.path("archive"), bucket.Options{Create: true})
	o.must(err)
	a, err := archive.New(archive.Config{
		Bucket: directory, Genesis: page.GenesisHash, Keys: archive.Keys{Recipients: []age.Recipient{identity.Recipient()}},
	})
	o.must(err)
	genesis, err := chain.ParseGenesis(o.solo.Genesis())
	o.must(err)
	o.must(a.WriteGenesis(t.Context(), genesis))
	for _, file := range page.Files {
		o.must(a.WriteRecord(t.Context(), "finance", file))
	}
	// Whichever is read first, the later version of a record wins.
	for _, file := range page.Files {
		earlier := bytes.Replace(bytes.Replace(file, []byte(`"savedAt":"2`), []byte(`"savedAt":"1`), 1), []byte("no goods"), []byte("no bill"), 1)
		o.must(a.WriteRecord(t.Context(), "finance", earlier))
	}

	o.kill()
	o.must(os.RemoveAll(o.path("desk")))
	restore := []string{"archive", "restore", "archive", "--genesis-hash", page.GenesisHash.String(), "--data-dir", "desk", "--desk", "finance"}
	if out, err := o.command(restore...).CombinedOutput(); err == nil || !strings.Contains(string(out), "--identity") {
		t.Errorf("without the key: %v: %s", err, out)
	}
	restore = append(restore, "--identity", "backup.key")
	clitest.Shows(t, o.posnet(restore...), "records added  2")
	clitest.Shows(t, o.posnet(restore...), "records added  0")

	o.start()
	o.shows(o.get(token, "/history"), http.StatusOK, "invoice-17", "run-3")
	o.shows(o.get(token, rejected), http.StatusOK, "the mill has sent no goods")
	o.shows(o.get(token, waiting), http.StatusNotFound)

	// The restored records have the names that the archive knows, so its writer does not store them again.
	for _, file := range o.awaitsRecords(2).Files {
		_, err := fs.Stat(os.DirFS(o.path("archive")), filepath.Join(page.GenesisHash.String(), "desks/finance", a.RecordName(file)))
		o.must(err)
	}
}
