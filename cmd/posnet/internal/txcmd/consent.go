package txcmd

import (
	"bufio"
	"errors"
	"fmt"
	"strings"

	"github.com/posnet/posnet/internal/pay/audience"
	"github.com/posnet/posnet/internal/pay/invoices"
	"github.com/posnet/posnet/pkg/program/terminal"
)

// consentTo is a file or a request that is not sent yet, as a signer is asked about it.
type consentTo struct {
	subject   string // what the question calls it
	complete  bool   // it has all approvals
	hasCopies bool   // their approvals are merged, which needs no key
	// wouldSign reports whether the signer would add an approval. It fails if the signer cannot help.
	wouldSign func() (bool, error)
	invoices  invoices.Findings // as they were shown; signing reads them again
}

// consent fails unless the signer can and wants to bring something closer to being final.
func (a approver) consent(to *consentTo) error {
	if err := to.invoices.InvoiceRefusal(invoices.Rows, audience.Terminal); err != nil {
		return fmt.Errorf("nothing was signed or sent: %w", err)
	}
	if a.by == nil && !to.complete && !to.hasCopies {
		return fmt.Errorf("it needs more approvals from the present keys of its accounts, and there is %w", errNoKey)
	}
	signs, err := to.wouldSign()
	switch {
	case err != nil:
		return err
	case signs:
		return a.confirm(fmt.Sprintf("Approve %s for the account %s?", to.subject, terminal.Line(a.book.Label(a.by.account))))
	case to.complete:
		return a.confirm(fmt.Sprintf("Send %s?", to.subject))
	}
	return nil // nothing is signed or sent
}

var errDeclined = errors.New("not approved: nothing was signed or sent")

// confirm asks a question at a terminal, and fails unless the answer is yes.
func (a approver) confirm(question string) error {
	if a.person == nil {
		return nil
	}
	fmt.Fprintf(a.person.questions, "%s [y/N] ", question)

	typed := make(chan string, 1)
	go func() {
		line, _ := bufio.NewReader(a.person.answers).ReadString('\n') // the end of the input is a no
		typed <- strings.ToLower(strings.TrimSpace(line))
	}()

	select {
	case answer := <-typed:
		if answer == "y" || answer == "yes" {
			return nil
		}
	case <-a.cmd.Context().Done():
	}
	return errDeclined
}
