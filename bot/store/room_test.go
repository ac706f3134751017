package store

import "testing"

func TestCheckingForRoomLeavesNoRow(t *testing.T) {
	s := open(t, place(t))

	for range 2 {
		if err := s.CheckRoom(t.Context()); err != nil {
			t.Fatal(err)
		}
	}

	var rows int
	err := s.row(t.Context(), "SELECT count(*) FROM lease WHERE name NOT IN ('leader', 'worker')").Scan(&rows)
	if err != nil || rows != 0 {
		t.Errorf("%d rows are left, error %v", rows, err)
	}
}
