package alertmanager

import (
	"crypto/sha256"
	"encoding/hex"
	"net/url"
	"sort"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/kafka-oncall/kafka-oncall/internal/shippedrule"
)

// Bounds are the sizes up to which a delivery is kept. Lengths are in bytes.
type Bounds struct {
	// BodyBytes is the largest body; a larger one is answered 413.
	BodyBytes int64 `yaml:"body_bytes"`
	// Members is the number of members kept of one delivery.
	Members int `yaml:"members"`
	// Labels and Annotations are kept per member.
	Labels          int `yaml:"labels"`
	Annotations     int `yaml:"annotations"`
	NameBytes       int `yaml:"name_bytes"`
	LabelBytes      int `yaml:"label_bytes"`
	AnnotationBytes int `yaml:"annotation_bytes"`
	// Keep names the labels that are cut last.
	Keep []string `yaml:"-"`
}

// DefaultBounds fit what Alertmanager sends in practice, with room: one member
// is about 800 bytes, so 16 MiB hold 20,000 of them.
func DefaultBounds() Bounds {
	return Bounds{
		BodyBytes: 16 << 20, Members: 1000, Labels: 64, Annotations: 16,
		NameBytes: 128, LabelBytes: 512, AnnotationBytes: 1024,
	}
}

// Cut counts what the bounds took away.
type Cut struct {
	// MembersFiring and MembersResolved were beyond the member bound.
	MembersFiring   int `json:"members_firing,omitempty"`
	MembersResolved int `json:"members_resolved,omitempty"`
	// Labels and Annotations were beyond the count bound, Texts were shortened.
	Labels      int `json:"labels,omitempty"`
	Annotations int `json:"annotations,omitempty"`
	Texts       int `json:"texts,omitempty"`
}

// Members is the number of members that were cut.
func (c Cut) Members() int { return c.MembersFiring + c.MembersResolved }

const urlBytes = 2048

// moment drops a time that is none in UTC: JSON knows the years 0 to 9999 only, so
// it could not be stored.
func moment(t time.Time) time.Time {
	if t = t.UTC(); t.Year() < 0 || t.Year() > 9999 {
		return time.Time{}
	}
	return t
}

// pairs keeps at most n pairs: the alert's name and the Keep labels first, the
// others by name, so that the same alert is always cut the same way.
func (b Bounds) pairs(m map[string]string, n, limit int, dropped *int, c *Cut) map[string]string {
	if len(m) == 0 {
		return nil
	}

	out := make(map[string]string, min(len(m), n))
	for _, k := range b.order(m) {
		if len(out) >= n {
			*dropped++
			continue
		}
		out[b.cutTo(k, b.NameBytes, c)] = b.cutTo(m[k], limit, c)
	}

	return out
}

func (b Bounds) order(m map[string]string) []string {
	rank := map[string]int{"alertname": -2, "summary": -1, "runbook_url": -1, shippedrule.Label: -1}
	for _, k := range b.Keep {
		rank[k] = -1
	}

	keys := make([]string, 0, len(m))
	for k := range m {
		keys = append(keys, k)
	}

	sort.Slice(keys, func(i, j int) bool {
		if rank[keys[i]] != rank[keys[j]] {
			return rank[keys[i]] < rank[keys[j]]
		}
		return keys[i] < keys[j]
	})

	return keys
}

// cutMark ends a text that was shortened.
const cutMark = "…"

// cutTo shortens a text to limit bytes at a rune's border and counts it.
func (b Bounds) cutTo(s string, limit int, c *Cut) string {
	if len(s) <= limit {
		return s
	}

	c.Texts++
	end := limit - len(cutMark)
	if end < 0 {
		end = 0
	}

	for end > 0 && !utf8.RuneStart(s[end]) {
		end--
	}

	return s[:end] + cutMark
}

// plainID reports whether a fingerprint may be used as a key as it is.
func plainID(s string) bool {
	if s == "" || len(s) > 64 {
		return false
	}
	return strings.IndexFunc(s, func(r rune) bool {
		return (r < 'a' || r > 'z') && (r < 'A' || r > 'Z') && (r < '0' || r > '9')
	}) < 0
}

// fingerprint stands in where the sender gave none: the same labels give the
// same value.
func fingerprint(labels map[string]string) string {
	keys := make([]string, 0, len(labels))
	for k := range labels {
		keys = append(keys, k)
	}

	sort.Strings(keys)
	h := sha256.New()
	for _, k := range keys {
		h.Write([]byte(k + "\x00" + labels[k] + "\x00"))
	}

	return hex.EncodeToString(h.Sum(nil)[:8])
}

func webURL(s string) bool {
	u, err := url.Parse(s)
	return err == nil && (u.Scheme == "http" || u.Scheme == "https") && u.Host != ""
}
