package readkafka

import (
	"crypto"
	"crypto/x509"
	"encoding/pem"
	"errors"
	"regexp"
	"strings"

	"github.com/kafka-oncall/kafka-oncall/internal/secret"
	"github.com/kafka-oncall/kafka-oncall/internal/textfile"
)

var pemBoundary = regexp.MustCompile(`\s*(-----(?:BEGIN|END) [A-Z0-9 ]+-----)\s*`)

// findBlocks also takes PEM on one line, as a properties file has it.
func findBlocks(data []byte, typeSuffix string) (blocks []*pem.Block) {
	text := strings.ReplaceAll(string(textfile.Decode(data)), `\n`, "\n")
	block, rest := pem.Decode([]byte(pemBoundary.ReplaceAllString(text, "\n$1\n")))
	for ; block != nil; block, rest = pem.Decode(rest) {
		if strings.HasSuffix(block.Type, typeSuffix) {
			blocks = append(blocks, block)
		}
	}

	return blocks
}

func decodePEMCertificates(data []byte) ([]*x509.Certificate, error) {
	var ders [][]byte
	for _, block := range findBlocks(data, "CERTIFICATE") {
		ders = append(ders, block.Bytes)
	}
	return parseCertificates(ders)
}

func decodePEMKey(data []byte, password secret.Text) (crypto.PrivateKey, error) {
	blocks := findBlocks(data, "PRIVATE KEY")
	if len(blocks) == 0 {
		return nil, errNoKey
	}

	switch block := blocks[0]; {
	case block.Type == "ENCRYPTED PRIVATE KEY":
		return decryptPKCS8(block.Bytes, password)
	case block.Headers["DEK-Info"] != "":
		der, err := x509.DecryptPEMBlock(block, []byte(password.Reveal())) //nolint:staticcheck // weak, but what OpenSSL 1 wrote
		if key, parseErr := parseKey(der); err == nil && parseErr == nil {
			return key, nil
		}
		return nil, ErrKeyPassword
	default:
		return parseKey(block.Bytes)
	}
}

func parseKey(der []byte) (crypto.PrivateKey, error) {
	if key, err := x509.ParsePKCS8PrivateKey(der); err == nil {
		return key, nil
	}
	if key, err := x509.ParsePKCS1PrivateKey(der); err == nil {
		return key, nil
	}
	if key, err := x509.ParseECPrivateKey(der); err == nil {
		return key, nil
	}

	return nil, errors.New("the private key is damaged, or not RSA, ECDSA or Ed25519")
}
