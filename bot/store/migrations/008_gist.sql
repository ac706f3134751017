-- What a thread's newest card says, as JSON, and when that was posted as a reply; 0 for the root.
ALTER TABLE thread ADD COLUMN gist TEXT NOT NULL DEFAULT '';
ALTER TABLE thread ADD COLUMN replaced INTEGER NOT NULL DEFAULT 0;
-- Schema 7 had both in seen, under the id "remark card CHANNEL TS", a tab, and the JSON.
UPDATE thread SET gist = substr(remark.id, length('remark card ' || channel || ' ' || root_ts) + 2), replaced = remark.at
FROM (SELECT id, at FROM seen WHERE id LIKE 'remark card %') AS remark
WHERE remark.id LIKE 'remark card ' || channel || ' ' || root_ts || '_{%';
DELETE FROM seen WHERE id LIKE 'remark card %';
-- The groups of an occurrence that a relapse has followed, as JSON.
ALTER TABLE occurrence ADD COLUMN group_ids TEXT NOT NULL DEFAULT '[]';
