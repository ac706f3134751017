package alertmanager

import (
	"cmp"
	"crypto/sha256"
	"encoding/hex"
	"maps"
	"net/url"
	"slices"
	"strings"
	"time"
	"unicode/utf8"

	"github.com/kafka-oncall/kafka-oncall/diagnose/alertrule"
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
		BodyBytes:       16 << 20,
		Members:         1000,
		Labels:          64,
		Annotations:     16,
		NameBytes:       128,
		LabelBytes:      512,
		AnnotationBytes: 1024,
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

// maxURLBytes bounds an alert's link. A longer one is dropped.
const maxURLBytes = 2048

// cutAlert returns a member of a webhook within the bounds, and counts in cut what that took away.
func (b Bounds) cutAlert(wire wireAlert, cut *Cut) Alert {
	alert := Alert{
		Fingerprint: wire.Fingerprint,
		Firing:      wire.Status == "firing",
		StartsAt:    toStorableUTC(wire.StartsAt),
	}

	// While an alert fires, endsAt is 0001-01-01T00:00:00Z or the moment at which Alertmanager would give it up.
	// Neither is an end.
	if !alert.Firing {
		alert.EndsAt = toStorableUTC(wire.EndsAt)
	}
	if !isPlainID(alert.Fingerprint) {
		alert.Fingerprint = computeFingerprint(wire.Labels)
	}

	alert.Labels = b.cutPairs(wire.Labels, b.Labels, b.LabelBytes, &cut.Labels, cut)
	alert.Annotations = b.cutPairs(wire.Annotations, b.Annotations, b.AnnotationBytes, &cut.Annotations, cut)

	if len(wire.GeneratorURL) <= maxURLBytes && isWebURL(wire.GeneratorURL) {
		alert.GeneratorURL = wire.GeneratorURL
	}

	return alert
}

// toStorableUTC returns a time in UTC, or the zero time if it couldn't be stored: JSON knows only the years 0 to 9999.
func toStorableUTC(t time.Time) time.Time {
	utc := t.UTC()
	if utc.Year() < 0 || utc.Year() > 9999 {
		return time.Time{}
	}
	return utc
}

// cutPairs keeps at most maxCount labels or annotations, with values of at most valueBytes. It counts those that it
// leaves out in dropped, and the texts that it shortens in cut.
func (b Bounds) cutPairs(pairs map[string]string, maxCount, valueBytes int, dropped *int, cut *Cut) map[string]string {
	if len(pairs) == 0 {
		return nil
	}

	kept := make(map[string]string, min(len(pairs), maxCount))
	for _, name := range b.sortNames(pairs) {
		if len(kept) >= maxCount {
			*dropped++
			continue
		}

		keptName := b.cutText(name, b.NameBytes, cut)
		kept[keptName] = b.cutText(pairs[name], valueBytes, cut)
	}

	return kept
}

// sortNames returns the names of labels or annotations in the order in which they are kept: the alert's name and the
// Keep labels first, the others by name. So the same alert is always cut the same way.
func (b Bounds) sortNames(pairs map[string]string) []string {
	rank := map[string]int{"alertname": -2, "summary": -1, "runbook_url": -1, alertrule.ShippedLabel: -1}
	for _, name := range b.Keep {
		rank[name] = -1
	}

	return slices.SortedFunc(maps.Keys(pairs), func(x, y string) int {
		return cmp.Or(cmp.Compare(rank[x], rank[y]), strings.Compare(x, y))
	})
}

// cutMark ends a text that was shortened.
const cutMark = "…"

// cutText shortens a text to limit bytes at a rune's border, and counts that in cut.
func (b Bounds) cutText(text string, limit int, cut *Cut) string {
	if len(text) <= limit {
		return text
	}

	cut.Texts++

	end := max(0, limit-len(cutMark))
	for end > 0 && !utf8.RuneStart(text[end]) {
		end--
	}

	return text[:end] + cutMark
}

// isPlainID reports whether a fingerprint may be used as a key as it is: it has 1 to 64 ASCII letters and digits.
func isPlainID(id string) bool {
	if id == "" || len(id) > 64 {
		return false
	}

	for _, r := range id {
		isLower := 'a' <= r && r <= 'z'
		isUpper := 'A' <= r && r <= 'Z'
		isDigit := '0' <= r && r <= '9'
		if !isLower && !isUpper && !isDigit {
			return false
		}
	}

	return true
}

// computeFingerprint stands in where the sender gave no usable one. The same labels give the same value.
func computeFingerprint(labels map[string]string) string {
	hash := sha256.New()
	for _, name := range slices.Sorted(maps.Keys(labels)) {
		hash.Write([]byte(name + "\x00" + labels[name] + "\x00"))
	}

	return hex.EncodeToString(hash.Sum(nil)[:8])
}

func isWebURL(link string) bool {
	parsed, err := url.Parse(link)
	if err != nil {
		return false
	}

	isHTTP := parsed.Scheme == "http" || parsed.Scheme == "https"
	return isHTTP && parsed.Host != ""
}
