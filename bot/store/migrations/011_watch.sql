-- Since when the watcher has reported a cluster's trouble.
CREATE TABLE watched_cluster (
    cluster   TEXT PRIMARY KEY,
    since     INTEGER NOT NULL
);
