package chat

import (
	"strings"
	"testing"

	"github.com/kafka-oncall/kafka-oncall/diagnose/evidencefile"
)

func TestLargeEvidenceIsUploadedGzipped(t *testing.T) {
	for padding, wantName := range map[int]string{0: "evidence-inc1.json", maxPlainUpload: "evidence-inc1.json.gz"} {
		body := "{" + strings.Repeat(" ", padding) + "}"

		file, err := buildEvidenceFile("inc1", []byte(body))
		if err != nil || file.Name != wantName || len(file.Body) > maxPlainUpload {
			t.Fatalf("%s has %d bytes, want %s: %v", file.Name, len(file.Body), wantName, err)
		}

		if read, err := evidencefile.Unpack(file.Body); err != nil || string(read) != body {
			t.Errorf("%s unpacks to %d of %d bytes: %v", file.Name, len(read), len(body), err)
		}
	}
}
