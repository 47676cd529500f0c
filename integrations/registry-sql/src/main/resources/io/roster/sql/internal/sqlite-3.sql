-- The oldest version whose nodes can use the tables. Nodes of version 2 need roster_schema as it is to report their refusal.
CREATE TABLE roster_schema_oldest (version INTEGER PRIMARY KEY, oldest INTEGER NOT NULL);

-- Nodes of version 2 check the version only when they start. Without these two columns, they cannot load, write or beat.
ALTER TABLE roster_shards RENAME part TO shard;
ALTER TABLE roster_nodes RENAME beats TO heartbeats;

-- If the state of a worker is only its mark of four bytes, its row is here: whole at the lowest version, and then one
-- patch for each write.
CREATE TABLE roster_patches (
  type_key INTEGER NOT NULL,
  version  INTEGER NOT NULL,
  name     TEXT NOT NULL,
  bytes    BLOB NOT NULL,
  PRIMARY KEY (type_key, name, version)
);

CREATE TRIGGER roster_patches_delete AFTER DELETE ON roster_workers BEGIN
  DELETE FROM roster_patches WHERE type_key = old.type_key AND name = old.name;
END;

-- What a type derives from a state: the time of its last change in milliseconds, a space, and JSON or nothing.
ALTER TABLE roster_workers ADD derived TEXT;

CREATE VIEW roster_states AS
  SELECT c.name AS cluster, t.type, substr(w.name, length(t.type) + 2) AS id,
    strftime('%Y-%m-%d %H:%M:%f', CAST(w.derived AS INTEGER) / 1000.0, 'unixepoch') AS changed_at,
    nullif(substr(w.derived, instr(w.derived, ' ') + 1), '') AS state
  FROM (SELECT DISTINCT cluster, type, type_key FROM roster_shards WHERE shard >= 0) t
  JOIN roster_clusters c ON c.id = t.cluster JOIN roster_workers w USING (type_key)
  WHERE w.derived IS NOT NULL;

INSERT INTO roster_schema VALUES (3);
INSERT INTO roster_schema_oldest VALUES (3, 3);
