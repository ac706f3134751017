package readkafka

import (
	"encoding/asn1"
	"encoding/pem"
	"errors"
	"fmt"
	"os"
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/internal/secret"
)

// readStore reads what generate.sh made with keytool and openssl.
func readStore(t testing.TB, name string) []byte {
	t.Helper()
	data, err := os.ReadFile("../readkafka/testdata/login/" + name)
	if err != nil {
		t.Fatal(err)
	}
	return data
}

func TestTrustStores(t *testing.T) {
	for _, c := range []struct {
		file     string
		password secret.Text
		want     string
	}{
		{"trust-open.p12", "", "CN=test-ca"},
		{"trust-open.p12", "changeit", "CN=test-ca"},
		{"trust-latin1.jks", "pässword", "CN=test-ca"},
		{"trust-latin1.jks", "password", "password is wrong"},
		{"trust.p12", "changeit", "password is wrong"},
		{"trust-openssl.p12", "store-s3cret", "openssl pkcs12 -nokeys"},
	} {
		certs, err := DecodeCertificates(readStore(t, c.file), c.password)
		got := fmt.Sprint(err)
		if err == nil {
			got = certs[0].Subject.String()
		}
		if !strings.Contains(got, c.want) {
			t.Errorf("%s, want %q: %s", c.file, c.want, got)
		}
	}
}

func TestKeyStoreHoldsOneKey(t *testing.T) {
	for file, want := range map[string]string{"trust.p12": "no private key", "two-keys.p12": "-srcalias ALIAS"} {
		if _, _, err := DecodeKey(readStore(t, file), Passwords{Store: "store-s3cret"}); !strings.Contains(fmt.Sprint(err), want) {
			t.Errorf("%s: %v", file, err)
		}
	}
}

func TestKeyWithHalfABlockIsDamaged(t *testing.T) {
	block, _ := pem.Decode(readStore(t, "client-aes.key"))
	var info struct {
		Scheme asn1.RawValue
		Data   []byte
	}
	if _, err := asn1.Unmarshal(block.Bytes, &info); err != nil {
		t.Fatal(err)
	}
	info.Data = info.Data[8:]
	der, _ := asn1.Marshal(info)
	if _, err := decryptPKCS8(der, "key-s3cret"); !errors.Is(err, errKeyCipher) {
		t.Error(err)
	}
}

// A key is decoded or refused, as PEM text and as the content of an encrypted block.
func FuzzDecodePEMKey(f *testing.F) {
	for _, file := range []string{"client.key", "client-3des.pem", "client-aes.key", "client-legacy.key"} {
		data := readStore(f, file)
		block, _ := pem.Decode(data)
		f.Add(data)
		f.Add(block.Bytes)
	}
	f.Fuzz(func(t *testing.T, data []byte) {
		for _, text := range [][]byte{data, pem.EncodeToMemory(&pem.Block{Type: "ENCRYPTED PRIVATE KEY", Bytes: data})} {
			if key, err := decodePEMKey(text, "key-s3cret"); err == nil && key == nil {
				t.Fatal("no key and no error")
			}
		}
	})
}
