package config

import "net/url"

// IsWebAddress reports whether an address is an http or https URL that names a host.
func IsWebAddress(address string) bool {
	u, err := url.Parse(address)
	if err != nil {
		return false
	}

	hasWebScheme := u.Scheme == "http" || u.Scheme == "https"
	return hasWebScheme && u.Host != ""
}
