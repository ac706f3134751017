-- What somebody has said of a consumer group: that it is a job, or to be ignored. body is JSON.
CREATE TABLE lesson (
    cluster   TEXT NOT NULL,
    group_id  TEXT NOT NULL,
    expires   INTEGER NOT NULL,
    body      BLOB NOT NULL,
    PRIMARY KEY (cluster, group_id)
);
-- Orders that wait for somebody to press their button; body is JSON.
CREATE TABLE proposal (
    id        TEXT PRIMARY KEY,
    created   INTEGER NOT NULL,
    body      BLOB NOT NULL
);
-- When the bot first ran with this database. A new database has the table and its row from the
-- beginning (see markIfNew); one of an earlier release gets no row.
CREATE TABLE IF NOT EXISTS first_start (id INTEGER PRIMARY KEY, at INTEGER NOT NULL);
