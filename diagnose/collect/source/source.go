// Package source holds what the readers of Kafka, Prometheus and Loki share.
package source

import (
	"fmt"
	"net/url"
	"strings"
)

// Clip bounds a label value that goes into a text.
func Clip(s string) string {
	const most = 40
	if r := []rune(s); len(r) > most {
		return string(r[:most]) + "…"
	}
	return s
}

// CheckURL parses the http or https URL of a configuration key, and names the key in its error.
func CheckURL(key, text string, mandatory bool) (*url.URL, error) {
	if text == "" {
		if mandatory {
			return nil, fmt.Errorf("%s: missing; give the address of the Prometheus API, for example http://prometheus:9090", key)
		}
		return nil, nil
	}

	u, err := url.Parse(text)
	switch {
	case err != nil && !strings.Contains(text, "://"):
		return nil, fmt.Errorf("%s: must start with http:// or https:// and name a host", key)
	case err != nil:
		return nil, fmt.Errorf("%s: not a URL", key) // err repeats the text, which may hold a password
	case u.Scheme != "http" && u.Scheme != "https", u.Host == "":
		return nil, fmt.Errorf("%s: must start with http:// or https:// and name a host", key)
	case u.User != nil:
		return nil, fmt.Errorf("%s: must not contain a user or password; use http_client.basic_auth", key)
	}

	return u, nil
}
