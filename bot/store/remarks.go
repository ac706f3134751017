package store

import (
	"context"
	"time"
)

// Remark is a short text that is kept under a key, among the ids that were seen and as long as they.
// Finding one reads all of those, so it is for what is rare.
type Remark struct {
	Text string
	At   time.Time
}

func remarkPrefix(key string) string { return "remark " + key + "\t" }

// SaveRemark inserts or replaces. The key is ASCII, without a tab.
func (t *Tx) SaveRemark(ctx context.Context, key string, r Remark) error {
	prefix := remarkPrefix(key)
	if _, err := t.exec(ctx, "DELETE FROM seen WHERE substr(id, 1, CAST(? AS INTEGER)) = ?", len(prefix), prefix); err != nil {
		return err
	}
	_, err := t.Seen(ctx, prefix+r.Text, r.At)
	return err
}

// Remark returns what was saved under a key; ok is false when nothing was.
func (s *Store) Remark(ctx context.Context, key string) (r Remark, ok bool, err error) {
	prefix := remarkPrefix(key)
	scanRemark := func(scan func(...any) error) (Remark, error) {
		var id string
		var at int64
		if err := scan(&id, &at); err != nil {
			return Remark{}, err
		}
		return Remark{Text: id[len(prefix):], At: fromMilli(at)}, nil
	}
	return first(ctx, s, "reading a remark", scanRemark, "SELECT id, at FROM seen WHERE substr(id, 1, CAST(? AS INTEGER)) = ?", len(prefix), prefix)
}
