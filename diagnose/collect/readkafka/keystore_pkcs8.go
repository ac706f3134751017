package readkafka

import (
	"bytes"
	"crypto"
	"crypto/cipher"
	"crypto/des"
	"crypto/sha1"
	"crypto/x509"
	"crypto/x509/pkix"
	"encoding/asn1"
	"errors"
	"slices"
	"strings"

	"github.com/youmark/pkcs8"
	"golang.org/x/text/encoding/unicode"

	"github.com/kafka-oncall/kafka-oncall/internal/secret"
)

var (
	oidSHA1And3DES = asn1.ObjectIdentifier{1, 2, 840, 113549, 1, 12, 1, 3}
	errKeyCipher   = errors.New("the private key is damaged, or its cipher is not supported: convert it with openssl pkcs8 -topk8 -v2 aes256")
)

func decryptPKCS8(der []byte, password secret.Text) (key crypto.PrivateKey, err error) {
	defer func() {
		if recover() != nil { // the library passes a wrong length of IV or data on to package cipher
			key = nil
			err = errKeyCipher
		}
	}()

	var info struct {
		Scheme pkix.AlgorithmIdentifier
		Data   []byte
	}

	switch _, err := asn1.Unmarshal(der, &info); {
	case err != nil:
		return nil, errKeyCipher
	case password == "":
		return nil, ErrKeyPassword
	case info.Scheme.Algorithm.Equal(oidSHA1And3DES):
		return decrypt3DES(info.Data, info.Scheme.Parameters.FullBytes, password)
	}

	switch key, err := pkcs8.ParsePKCS8PrivateKey(der, []byte(password.Reveal())); {
	case err == nil:
		return key, nil
	case strings.Contains(err.Error(), "incorrect password"): // the library exports no such error
		return nil, ErrKeyPassword
	}

	return nil, errKeyCipher
}

// decrypt3DES reads openssl's PBE-SHA1-3DES, the usual scheme of PEM keys for Kafka's Java
// client. The PKCS8 library lacks it, and the PKCS12 library keeps it private.
func decrypt3DES(data, parameters []byte, password secret.Text) (crypto.PrivateKey, error) {
	var p pbeParameters
	if _, err := asn1.Unmarshal(parameters, &p); err != nil || len(data)%des.BlockSize != 0 || p.Iterations < 1 || p.Iterations > 1e7 {
		return nil, errKeyCipher
	}

	bmp, err := unicode.UTF16(unicode.BigEndian, unicode.IgnoreBOM).NewEncoder().Bytes([]byte(password.Reveal() + "\x00"))
	if err != nil {
		return nil, ErrKeyPassword
	}

	const forKey, forIV = 1, 2
	block, err := des.NewTripleDESCipher(p.deriveBytes(bmp, forKey, 24))
	if err != nil {
		return nil, err
	}

	plain := make([]byte, len(data))
	cipher.NewCBCDecrypter(block, p.deriveBytes(bmp, forIV, des.BlockSize)).CryptBlocks(plain, data)
	key, err := x509.ParsePKCS8PrivateKey(plain) // stops before the padding
	if err != nil {
		return nil, ErrKeyPassword
	}

	return key, nil
}

type pbeParameters struct {
	Salt       []byte
	Iterations int
}

// deriveBytes is RFC 7292, appendix B.2, with SHA-1.
func (p pbeParameters) deriveBytes(password []byte, purpose byte, size int) (out []byte) {
	const v = sha1.BlockSize
	fillBlocks := func(b []byte) []byte { return bytes.Repeat(b, v)[:(len(b)+v-1)/v*v] }
	input := slices.Concat(fillBlocks(p.Salt), fillBlocks(password))

	for len(out) < size {
		hash := sha1.Sum(slices.Concat(fillBlocks([]byte{purpose}), input))
		for range p.Iterations - 1 {
			hash = sha1.Sum(hash[:])
		}

		out = append(out, hash[:]...)
		for block := range slices.Chunk(input, v) {
			for i, carry := v-1, 1; i >= 0; i-- {
				carry += int(block[i]) + int(hash[i%sha1.Size])
				block[i], carry = byte(carry), carry>>8
			}
		}
	}

	return out[:size]
}
