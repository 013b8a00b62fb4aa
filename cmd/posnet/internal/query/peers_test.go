package query

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/node/httpapi/api"
)

func TestAPrivateNodeShowsWhoAdmitsWhom(t *testing.T) {
	t.Parallel()
	var out strings.Builder
	showPeers(&out, &api.Peers{Peers: []api.Peer{
		{PeerID: "host", Admission: api.AdmissionMember, Private: true, Guests: &[]string{"first", "second"}},
		{PeerID: "first", Admission: api.AdmissionGuest, NotPrivate: true, GuestOf: &[]string{"host"}},
		{PeerID: "seed", Admission: api.AdmissionStranger},
	}})

	const want = "PEER ADMISSION PRIVATE GUEST OF LISTS host member yes - first second first guest NO host - seed stranger - - -"
	if got := strings.Join(strings.Fields(out.String()), " "); !strings.HasSuffix(got, want) {
		t.Errorf("it shows\n%s", out.String())
	}

	out.Reset()
	showPeers(&out, &api.Peers{Peers: []api.Peer{{PeerID: "any"}}})
	if strings.Contains(out.String(), "ADMISSION") {
		t.Errorf("an open node shows\n%s", out.String())
	}
}
