package cosign

// Remainder is what the cancellation of a name still needs.
type Remainder struct {
	// OpenTickets are the names of a cancelled payment whose tickets can still be used.
	OpenTickets []string `json:"openTickets,omitempty"`
	// Others must be approved too. Only 'posnet tx cancel' sets them.
	Others []OtherCancellation `json:"others,omitempty"`
}

// OtherCancellation is the file or request that cancels a further ticket of a name.
type OtherCancellation struct {
	Name  string `json:"name"`
	File  string `json:"file,omitempty"`
	Link  string `json:"link,omitempty"`
	Error string `json:"error,omitempty"` // why the desk does not have it
}
