package clients_test

import (
	"strings"
	"testing"

	"github.com/posnet/posnet/internal/connection"
	"github.com/posnet/posnet/node/keys"
)

// fileName is the name of a file that does not exist.
type fileName struct {
	Name     string `json:"name"`
	IsSecret bool   `json:"isSecret"` // no error may repeat it
}

// marker is in each name, so that tests also find a part of one.
const marker = "xyzzy"

var fileNames = []fileName{
	{"-----BEGIN EXAMPLE-----\nSxyzzy\n-----END EXAMPLE-----", true},
	{"0123456789abcdef0123456789xyzzy", true},
	{"a-xyzzy-of-several-words", true},
	{"a-xyzzy-with-its-name shop read-only", true},
	{"/Qx+Sxyzzy//In/Base64/Zw==", true},
	{"whsec_Qx+Sxyzzy/In/Base64", true},
	{"eyJhbGci.eyJSxyzzy.c2lnbmF0dXJl", true},
	{"postgres://books:xyzzy@db.example.com", true},
	{"host=/run password=xyzzy", true},
	{strings.Repeat("Sxyzzy", 60), true},
	{"0123456789abcdefxyzzy ops@example.com", true},
	{`"Qx+Sxyzzy/In-Base64/Zw=="`, true},
	{"me:xyzzy@db/books", true},
	{"wJalr7XUtnF/K7Mxyzzy/bPxRfiCYq2Ab", true},
	{"T024BE7LD/B01K2Q9ZX/xyzzyQ7bN3mVc8LpR2", true},
	{"https://hooks.example.com/services/FINANCE/xyzzy", true},
	{"https://example.com/xyzzy/payments January.csv", true},
	{"Correctxyzzyhorsebattery", true},
	{"Winter2027/Treasuryxyzzy/ACME", true},
	{"KXQT/MZRP/xyzzy/DLVC", true},
	{"0a1b2c3d4e5f6a7bxyzzy token.txt", true},
	{"a-xyzzy-with-its-name erp.example", true},
	{"/vault/xyzzys/POSNET_KEY", false},
	{"/Volumes/TreasuryKeys/xyzzy/ACME-2027", false},
	{"Lieferantenzahlungen xyzzy.csv", false},
	{"Überweisungsaufträge xyzzy März.XLSX", false},
	{"Supplier_Payments_2027-01 xyzzy (2).csv", false},
	{"the keys of xyzzy", false},
	{"xyzzy", false},
	{"the-xyzzy-of-the-treasury.pme", false},
	{"xyzzys/production/treasury", false},
	{"/run/xyzzys/posnet-api-token", false},
	{"/etc/Sxyzzys/POSNET/Token", false},
}

func TestTheGoClientRepeatsOnlyANameThatIsNoSecret(t *testing.T) { // sets the environment: not in parallel
	t.Setenv("POSNET_API_TOKEN", "")
	for _, f := range fileNames {
		t.Setenv("POSNET_API_TOKEN_FILE", f.Name)
		settings, err := connection.Load("")
		if err != nil {
			t.Fatal(err)
		}

		_, ofToken := settings.Token().Current()
		_, ofDirectory := connection.Load(f.Name)
		_, _, ofKey := keys.LoadPrivateFile(f.Name)
		for _, err := range []error{ofToken, ofDirectory, ofKey} {
			isShown, isExplained := strings.Contains(err.Error(), marker), strings.Contains(err.Error(), "a file name was expected")
			if isShown == f.IsSecret || isExplained != f.IsSecret {
				t.Errorf("%q gives: %v", f.Name, err)
			}
		}
	}
}
