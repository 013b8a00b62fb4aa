package livefile

import (
	"crypto/tls"
	"crypto/x509"
)

// maxCertificateBytes is the size limit of a certificate with its chain, and of its key.
const maxCertificateBytes = 64 << 10

// LoadCertificate loads a TLS certificate from two text files in PEM format. Its Leaf is set. While the files are not a
// pair, as between the two writes of a renewal, the previous certificate stays.
//
// In a [ReadError], the certificate has the index 0 and the key 1.
func LoadCertificate(certFile, keyFile string) (*Value[*tls.Certificate], error) {
	return Load(parseCertificate, Text(certFile, maxCertificateBytes), Text(keyFile, maxCertificateBytes))
}

func parseCertificate(contents [][]byte) (*tls.Certificate, error) {
	pair, err := tls.X509KeyPair(contents[0], contents[1])
	if err != nil {
		return nil, err
	}
	pair.Leaf, err = x509.ParseCertificate(pair.Certificate[0]) // GODEBUG can make X509KeyPair leave it nil
	return &pair, err
}
