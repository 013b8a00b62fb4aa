package payer

// LaterFile returns the path of the last file that this machine has signed after the proposal, and that may correct it, or "".
// Approving the proposal then takes [Terms.Insists].
func (p *Proposal) LaterFile() string {
	tx := &p.File.Tx
	if _, later := p.ticket.rivalFiles(doesSameAs(tx), tx); len(later) > 0 {
		return later[len(later)-1].Path
	}
	return ""
}
