package outbox

import (
	"encoding/json"
	"errors"
	"fmt"
	"path/filepath"

	"github.com/posnet/posnet/node/chain"
	"github.com/posnet/posnet/pkg/files/textfile"
)

// payrolls is the directory of the [Payroll] files. Releases up to 0.4.0 do not read it.
const payrolls = "payrolls"

// Payroll records that this machine has begun a run, so that 'posnet tx resume' asks the chain whether it is finished. The
// chain does not know the length of a nameless run. No payment depends on the record.
type Payroll struct {
	Name    string        `json:"name"`
	Genesis chain.Hash    `json:"genesisHash"`
	Account chain.Address `json:"account"`
	Rows    int           `json:"rows"`
	Source  string        `json:"source,omitempty"` // the path of its file

	// Finished means that its last deal is final, or that a cancellation has ended it.
	Finished bool `json:"finished,omitempty"`
}

func (p *Payroll) file() string { return fileOfName(p.Genesis, string(p.Account[:])+p.Name) }

// FindPayroll returns the record of an account's payroll on a chain, or nil.
func (b *Box) FindPayroll(genesis chain.Hash, account chain.Address, name string) (*Payroll, error) {
	wanted := Payroll{Name: name, Genesis: genesis, Account: account}
	return b.readPayroll(wanted.file())
}

// Payrolls returns the records of all chains. The error lists the files that cannot be read; the other records are
// returned with it.
func (b *Box) Payrolls() ([]*Payroll, error) {
	return readAll(filepath.Join(b.dir, payrolls), b.readPayroll)
}

// PutPayroll writes a record, which is durable afterwards. A crash leaves the old record or the new one.
func (b *Box) PutPayroll(p *Payroll) error {
	return b.writeBelow(payrolls, map[string]any{p.file(): p})
}

func (b *Box) readPayroll(file string) (*Payroll, error) {
	path := filepath.Join(b.dir, payrolls, file)
	text, err := textfile.ReadBytes(path, maxEntryBytes)
	if isNotExist(err) {
		return nil, nil
	}
	if err != nil {
		return nil, err
	}

	p := new(Payroll)
	err = json.Unmarshal(text, p)
	if err == nil && p.file() != file {
		err = errors.New("its name is not that of its content")
	}
	if err != nil {
		return nil, fmt.Errorf("%s is damaged (%w): move it away, and repeat the payroll's command", path, err)
	}
	return p, nil
}
