package store

import "testing"

func TestUpgradeMovesGistsToTheirThreads(t *testing.T) {
	const gist = `{"subject":"group größer"}`
	o := place(t)
	s := open(t, o)
	update(t, s, func(tx *Tx) error {
		for _, q := range []string{
			"ALTER TABLE thread DROP COLUMN gist", "ALTER TABLE thread DROP COLUMN replaced",
			"ALTER TABLE occurrence DROP COLUMN group_ids", "DELETE FROM schema_version WHERE version = 8",
			"INSERT INTO thread (id, lane, channel, root_ts) VALUES ('a', 'l', 'C1', '1.1'), ('b', 'l', 'C1', '1.10')",
			"INSERT INTO seen (id, at) VALUES ('click', 1), ('remark card C1 1.10\t" + gist + "', 1700000000000)",
		} {
			if _, err := tx.exec(t.Context(), q); err != nil {
				return err
			}
		}
		return nil
	})
	if err := s.Close(); err != nil {
		t.Fatal(err)
	}
	s = open(t, o)
	for _, want := range []Thread{
		{ID: "a", Lane: "l", Channel: "C1", CardTS: "1.1"},
		{ID: "b", Lane: "l", Channel: "C1", CardTS: "1.10", Gist: gist, Replaced: fromMilli(1700000000000)},
	} {
		if got, _, err := s.Thread(t.Context(), want.ID); err != nil || got != want {
			t.Errorf("got %+v, %v; want %+v", got, err, want)
		}
	}
	if known, err := s.Known(t.Context(), "click"); err != nil || !known {
		t.Errorf("an id that was seen is forgotten: %v", err)
	}
}
