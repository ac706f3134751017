package store

import (
	"context"
	"database/sql"
	"errors"
	"time"
)

// Episode is a time in which a consumer group was unsettled. Body is JSON.
type Episode struct {
	Cluster string
	Group   string
	From    time.Time
	To      time.Time
	// Broker coordinated the group; Topic is one that stood still, or "".
	Broker int32
	Topic  string
	Body   []byte
}

// maxEpisodes bounds the table to about 350 MB at the very most, see TestALedgerIsSmall. The newest
// are kept.
// 2,000 groups take about 15 MB if 280 deploy daily and 20 keep rebalancing, and 150 MB if all keep rebalancing.
const maxEpisodes = 200_000

const episodeColumns = "SELECT cluster, group_id, began, ended, broker, topic, body FROM spell WHERE "

// EpisodeBefore returns a group's last episode that had begun at a moment.
func (t *Tx) EpisodeBefore(ctx context.Context, cluster, group string, at time.Time) (Episode, bool, error) {
	s, err := scanEpisode(t.row(ctx, episodeColumns+"cluster = ? AND group_id = ? AND began <= ? ORDER BY began DESC LIMIT 1",
		cluster, group, at.UnixMilli()).Scan)
	if errors.Is(err, sql.ErrNoRows) {
		return s, false, nil
	}
	return s, err == nil, err
}

// SaveEpisode inserts or replaces.
func (t *Tx) SaveEpisode(ctx context.Context, s Episode) error {
	_, err := t.exec(ctx, `INSERT INTO spell (cluster, group_id, began, ended, broker, topic, body) VALUES (?, ?, ?, ?, ?, ?, ?)
ON CONFLICT (cluster, group_id, began) DO UPDATE SET ended = excluded.ended, broker = excluded.broker, topic = excluded.topic, body = excluded.body`,
		s.Cluster, s.Group, s.From.UnixMilli(), s.To.UnixMilli(), s.Broker, s.Topic, s.Body)
	return err
}

// DropEpisodes removes those of a group that began in a span, its ends included.
func (t *Tx) DropEpisodes(ctx context.Context, cluster, group string, from, to time.Time) error {
	_, err := t.exec(ctx, "DELETE FROM spell WHERE cluster = ? AND group_id = ? AND began BETWEEN ? AND ?",
		cluster, group, from.UnixMilli(), to.UnixMilli())
	return err
}

// EpisodeQuery says which episodes are wanted. What isn't said doesn't matter.
type EpisodeQuery struct {
	Cluster string
	Group   string
	Topic   string
	Broker  *int32
	// Since leaves out what had ended before, and Until what began later.
	Since, Until time.Time
	// Most bounds the answer, 0 = all.
	Most int
}

// Episodes returns episodes, the last ended first.
func (s *Store) Episodes(ctx context.Context, q EpisodeQuery) ([]Episode, error) {
	query := episodeColumns + "ended >= ?"
	args := []any{toMilli(q.Since)}
	with := func(condition string, arg any) { query, args = query+" AND "+condition, append(args, arg) }

	switch {
	case q.Group != "" && q.Cluster != "":
		with("cluster = ?", q.Cluster)
		with("group_id = ?", q.Group)
	case q.Group != "":
		with("group_id = ?", q.Group)
	case q.Cluster != "":
		// The index by cluster and group would find them all, and sort them. That by
		// the end stops after the newest.
		with("cluster || '' = ?", q.Cluster)
	}

	if !q.Until.IsZero() {
		with("began <= ?", toMilli(q.Until))
	}
	if q.Topic != "" {
		with("topic <> '' AND topic = ?", q.Topic) // the index has no others
	}
	if q.Broker != nil {
		with("broker = ?", *q.Broker)
	}

	query += " ORDER BY ended DESC, cluster, group_id"
	if q.Most > 0 {
		query += " LIMIT ?"
		args = append(args, q.Most)
	}

	return all(ctx, s, "reading what groups did", scanEpisode, query, args...)
}

// Restless returns the groups that have more episodes than most: their cluster and name.
func (s *Store) Restless(ctx context.Context, most int) ([][2]string, error) {
	return all(ctx, s, "counting what groups did", func(scan func(...any) error) (g [2]string, err error) {
		err = scan(&g[0], &g[1])
		return g, err
	}, "SELECT cluster, group_id FROM spell GROUP BY cluster, group_id HAVING count(*) > ?", most)
}

func scanEpisode(scan func(...any) error) (Episode, error) {
	var s Episode
	var began, ended int64
	err := scan(&s.Cluster, &s.Group, &began, &ended, &s.Broker, &s.Topic, &s.Body)
	s.From, s.To = fromMilli(began), fromMilli(ended)
	return s, err
}

// forgetEpisodes removes what had ended before a moment, and the oldest of what is too much.
func (t *Tx) forgetEpisodes(ctx context.Context, before int64) error {
	_, err := t.exec(ctx, `DELETE FROM spell WHERE ended < ?
OR ended < (SELECT ended FROM spell ORDER BY ended DESC LIMIT 1 OFFSET ?)`, before, maxEpisodes)
	return err
}
