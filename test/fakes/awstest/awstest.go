// Package awstest gives a test made-up AWS credentials, and verifies signatures without the SDK.
package awstest

import (
	"bytes"
	"crypto/hmac"
	"crypto/sha256"
	"encoding/hex"
	"encoding/json"
	"fmt"
	"io"
	"net/http"
	"net/http/httptest"
	"net/url"
	"os"
	"regexp"
	"strings"
	"testing"
)

// The region of all signatures, and the keys of a user and of the role that it may assume.
const (
	Region  = "eu-west-1"
	UserKey = "MADEUPUSER"
	RoleKey = "MADEUPROLE"
	RoleARN = "arn:aws:iam::123456789012:role/bot"
)

// Isolate hides the machine's AWS settings, turns the metadata look-up off, and points the SDK
// at an STS on loopback.
func Isolate(t *testing.T) {
	t.Helper()
	for _, variable := range os.Environ() {
		if name, _, _ := strings.Cut(variable, "="); strings.HasPrefix(name, "AWS_") {
			t.Setenv(name, "")
		}
	}
	sts := httptest.NewServer(RequireSignature("sts", UserKey, http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		if r.FormValue("RoleArn") != RoleARN {
			http.Error(w, "<ErrorResponse><Error><Code>AccessDenied</Code></Error></ErrorResponse>", http.StatusForbidden)
			return
		}
		_, _ = fmt.Fprintf(w, `<AssumeRoleResponse><AssumeRoleResult><Credentials><AccessKeyId>%s</AccessKeyId><SecretAccessKey>secret-%[1]s</SecretAccessKey>
<SessionToken>to/ken+</SessionToken><Expiration>2999-01-01T00:00:00Z</Expiration></Credentials></AssumeRoleResult></AssumeRoleResponse>`, RoleKey)
	})))
	t.Cleanup(sts.Close)
	for name, value := range map[string]string{
		"AWS_EC2_METADATA_DISABLED": "true", "AWS_CONFIG_FILE": os.DevNull, "AWS_SHARED_CREDENTIALS_FILE": os.DevNull, "AWS_ENDPOINT_URL": sts.URL,
		"AWS_ENDPOINT_URL_STS": sts.URL, // a profile's role is assumed without regard to the general one
		"AWS_REGION":           Region, "AWS_ACCESS_KEY_ID": UserKey, "AWS_SECRET_ACCESS_KEY": "secret-" + UserKey,
	} {
		t.Setenv(name, value)
	}
}

var authorization = regexp.MustCompile(`^AWS4-HMAC-SHA256 Credential=(\w+)/\S+, SignedHeaders=(\S+), Signature=(\w+)$`)

// RequireSignature answers 403 unless the request, as it arrived, is signed with the key.
func RequireSignature(service, key string, next http.Handler) http.Handler {
	return http.HandlerFunc(func(w http.ResponseWriter, r *http.Request) {
		body, _ := io.ReadAll(r.Body)
		r.Body = io.NopCloser(bytes.NewReader(body))
		m := authorization.FindStringSubmatch(r.Header.Get("Authorization"))
		if m == nil || m[1] != key || m[3] != sign(r, body, m[2], service, key, r.Header.Get("X-Amz-Date")) {
			http.Error(w, "signature mismatch", http.StatusForbidden)
			return
		}
		next.ServeHTTP(w, r)
	})
}

// VerifyLogin reports whether an AWS_MSK_IAM message for the host is signed with the key.
func VerifyLogin(message []byte, host, key string) bool {
	var fields map[string]string
	if json.Unmarshal(message, &fields) != nil || !strings.HasPrefix(fields["x-amz-credential"], key+"/") {
		return false
	}
	query := url.Values{"Action": {"kafka-cluster:Connect"}}
	for _, name := range []string{"Algorithm", "Credential", "Date", "Expires", "SignedHeaders"} {
		query.Set("X-Amz-"+name, fields["x-amz-"+strings.ToLower(name)])
	}
	if key == RoleKey {
		query.Set("X-Amz-Security-Token", "to/ken+")
	}
	r := &http.Request{Method: http.MethodGet, Host: host, URL: &url.URL{Path: "/", RawQuery: query.Encode()}, Header: http.Header{}}
	return fields["x-amz-signature"] == sign(r, nil, "host", "kafka-cluster", key, fields["x-amz-date"])
}

func sign(r *http.Request, body []byte, signedHeaders, service, key, stamp string) string {
	r.Header.Set("Host", r.Host)
	canonical := fmt.Appendf(nil, "%s\n%s\n%s\n", r.Method, r.URL.EscapedPath(), strings.ReplaceAll(r.URL.Query().Encode(), "+", "%20"))
	for name := range strings.SplitSeq(signedHeaders, ";") {
		for _, value := range r.Header.Values(name) {
			canonical = fmt.Appendf(canonical, "%s:%s\n", name, value)
		}
	}
	canonical = fmt.Appendf(canonical, "\n%s\n%x", signedHeaders, sha256.Sum256(body))
	day, _, _ := strings.Cut(stamp, "T")
	scope := []string{day, Region, service, "aws4_request"}
	sum := []byte("AWS4secret-" + key)
	for _, part := range append(scope, fmt.Sprintf("AWS4-HMAC-SHA256\n%s\n%s\n%x", stamp, strings.Join(scope, "/"), sha256.Sum256(canonical))) {
		mac := hmac.New(sha256.New, sum)
		mac.Write([]byte(part))
		sum = mac.Sum(nil)
	}
	return hex.EncodeToString(sum)
}
