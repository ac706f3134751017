-- A consumer group's usual pauses between commits and between runs; body is JSON.
CREATE TABLE habit (
    cluster   TEXT NOT NULL,
    group_id  TEXT NOT NULL,
    updated   INTEGER NOT NULL,
    body      BLOB NOT NULL,
    PRIMARY KEY (cluster, group_id)
);
