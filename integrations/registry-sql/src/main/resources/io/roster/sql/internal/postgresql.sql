-- Creates or upgrades Roster's tables and functions. Running it again is harmless.
PERFORM set_config('lock_timeout', '10s', true);
PERFORM pg_advisory_xact_lock(x'726f73746572'::int8);
CREATE TABLE IF NOT EXISTS roster_schema (version int4 PRIMARY KEY);
IF NOT EXISTS (SELECT FROM roster_schema WHERE version >= 1) THEN

-- A node is written as name#incarnation. The side lists the nodes that may open shards, separated by commas.
CREATE TABLE roster_clusters (
  id           int8 PRIMARY KEY,
  name         text NOT NULL UNIQUE,
  shards       int4 NOT NULL,
  side_version int8 NOT NULL DEFAULT 0,
  side         text NOT NULL DEFAULT ''
);

CREATE TABLE roster_nodes (
  cluster int8,
  node    text COLLATE "C",
  host    text NOT NULL,
  port    int4 NOT NULL,
  reaches text NOT NULL,
  beats   int8 NOT NULL,
  seen    timestamptz NOT NULL,
  PRIMARY KEY (cluster, node)
) WITH (fillfactor = 50);

-- A shard of ids has the name of its type. A declared worker has its own name, and the part -1.
CREATE TABLE roster_shards (
  cluster    int8,
  part       int4,
  name       text COLLATE "C",
  type       text NOT NULL,
  type_key   int8 NOT NULL,
  generation int8 NOT NULL,
  epoch      int8 NOT NULL,
  owner      text,
  args       bytea,
  PRIMARY KEY (cluster, part, name)
) WITH (fillfactor = 80);

-- The type key is a hash of the cluster's id and the type. A row without a state is a worker that was erased.
CREATE TABLE roster_workers (
  type_key   int8,
  version    int8 NOT NULL,
  generation int8 NOT NULL,
  name       text COLLATE "C",
  state      bytea,
  PRIMARY KEY (type_key, name)
) WITH (fillfactor = 80, toast_tuple_target = 4080);
ALTER TABLE roster_workers ALTER state SET STORAGE EXTERNAL;

-- The sum of a type's stripes is the number of its ids. With one row, all inserts would wait for each other's commits.
CREATE TABLE roster_counts (
  cluster int8,
  type    text COLLATE "C",
  stripe  int4,
  ids     int8 NOT NULL,
  PRIMARY KEY (cluster, type, stripe)
) WITH (fillfactor = 50);

CREATE TABLE roster_kept (
  cluster      int8,
  name         text COLLATE "C",
  id           text COLLATE "C",
  type         text NOT NULL,
  type_key     int8 NOT NULL,
  node         text NOT NULL,
  since_millis int8 NOT NULL,
  base_hash    int8 NOT NULL,
  serial       int8 NOT NULL,
  state        bytea NOT NULL,
  PRIMARY KEY (cluster, name, id)
);

CREATE SEQUENCE roster_serials;

INSERT INTO roster_schema VALUES (1);
ELSIF NOT EXISTS (SELECT FROM roster_schema WHERE version >= 2) THEN
-- Their parameters or results differ in version 2. Without them, a node of version 1 cannot overwrite what it cannot read.
DROP FUNCTION roster_commit, roster_scan;
END IF;

-- A database can be marked as version 1 and have these columns and tables already.
IF NOT EXISTS (SELECT FROM roster_schema WHERE version >= 2) THEN

-- The node derives two columns from the state: when an id is due, in milliseconds since 1970, and the labels as an array
-- literal. An update that leaves the due time as it is writes to no index.
ALTER TABLE roster_workers ADD IF NOT EXISTS due int8, ADD IF NOT EXISTS labels text, SET (autovacuum_vacuum_scale_factor = 0.02);
-- Until a vacuum, each search passes the entries of timers that have fired. Hence the low scale factor.
CREATE INDEX IF NOT EXISTS roster_workers_due ON roster_workers (type_key, due, name) WHERE due IS NOT NULL;

CREATE TABLE IF NOT EXISTS roster_labels (
  cluster  int8,
  type_key int8,
  label    text COLLATE "C",
  name     text COLLATE "C",
  PRIMARY KEY (label, cluster, name, type_key)
);

END IF;

IF NOT EXISTS (SELECT FROM roster_schema WHERE version >= 3) THEN

-- The oldest version whose nodes can use the tables; null for the row's own. A node states its version in the setting
-- roster.schema. Running nodes read this table, so the wait for its lock is short.
PERFORM set_config('lock_timeout', '1s', true);
ALTER TABLE roster_schema ADD IF NOT EXISTS oldest int4;

-- If a worker's state is only its mark of four bytes, its row is here: whole at the lowest version, and then one patch for
-- each write.
CREATE TABLE IF NOT EXISTS roster_patches (
  type_key int8,
  version  int8,
  name     text COLLATE "C",
  bytes    bytea NOT NULL,
  PRIMARY KEY (type_key, name, version)
);
ALTER TABLE roster_patches ALTER bytes SET STORAGE EXTERNAL;
-- Whoever writes workers needs it from this commit on.
EXECUTE (SELECT concat_ws(',', 'GRANT SELECT, INSERT, DELETE ON roster_patches TO CURRENT_USER',
    string_agg(CASE grantee WHEN 0 THEN 'PUBLIC' ELSE grantee::regrole::text END, ','))
  FROM pg_class, aclexplode(coalesce(relacl, acldefault('r', relowner)))
  WHERE oid = 'roster_workers'::regclass AND privilege_type = 'INSERT');

-- What a type derives from a state: the time of its last change in milliseconds, a space, and JSON or nothing.
-- It is text, so that no value can fail a write. The wait outlasts the second after which an autovacuum gives way.
PERFORM set_config('lock_timeout', '1500ms', true);
ALTER TABLE roster_workers ADD IF NOT EXISTS derived text;

-- Each request is one call of a function, sent with its commit, so a paused node holds no lock. The functions' settings
-- bound lock waits and keep the plans on the primary keys, whatever the statistics say, without any session state.
-- Lock order: the cluster, shards in the order of the arrays (which nodes sort), counts by type.
-- The lock of a shard protects its workers.

CREATE OR REPLACE FUNCTION roster_join(text, int8, int4) RETURNS TABLE (id int8, shards int4)
LANGUAGE sql {settings} AS $$
  INSERT INTO roster_clusters (name, id, shards) VALUES ($1, $2, $3) ON CONFLICT DO NOTHING;
  SELECT id, shards FROM roster_clusters WHERE name = $1
$$;

CREATE OR REPLACE FUNCTION roster_all_headers(int8)
RETURNS TABLE (name text, part int4, type text, generation int8, epoch int8, owner text)
LANGUAGE sql {settings} AS $$
  SELECT name, part, type, generation, epoch, owner FROM roster_shards WHERE cluster = $1
$$;

CREATE OR REPLACE FUNCTION roster_headers(_cluster int8, _name text[], _part int4[])
RETURNS TABLE (name text, part int4, type text, generation int8, epoch int8, owner text)
LANGUAGE plpgsql {settings} AS $$ BEGIN
  {admit}
  RETURN QUERY SELECT h.* FROM (SELECT unnest(_name) AS name, unnest(_part) AS part) k, LATERAL (
    SELECT s.name, s.part, s.type, s.generation, s.epoch, s.owner FROM roster_shards s
    WHERE s.cluster = _cluster AND s.part = k.part AND s.name = k.name LIMIT 1) h;
END $$;

CREATE OR REPLACE FUNCTION roster_declare(
  _cluster int8, _name text[], _part int4[], _type text[], _type_key int8[], _generation int8[], _epoch int8[], _args bytea[])
RETURNS void LANGUAGE plpgsql {settings} AS $$ BEGIN
  {admit}
  INSERT INTO roster_shards (cluster, name, part, type, type_key, generation, epoch, args)
  SELECT _cluster, * FROM unnest(_name, _part, _type, _type_key, _generation, _epoch, _args) ON CONFLICT DO NOTHING;
END $$;

CREATE OR REPLACE FUNCTION roster_remove(_cluster int8, _name text[], _generation int8[])
RETURNS void LANGUAGE plpgsql {settings} AS $$ DECLARE k record; _key int8; _labels text[]; BEGIN
  {admit}
  FOR k IN SELECT unnest(_name) AS name, unnest(_generation) AS generation LOOP
    DELETE FROM roster_shards WHERE cluster = _cluster AND part = -1 AND name = k.name AND generation = k.generation
    RETURNING type_key INTO _key;
    CONTINUE WHEN NOT FOUND;
    DELETE FROM roster_workers WHERE type_key = _key AND name = k.name RETURNING labels::text[] INTO _labels;
    DELETE FROM roster_labels WHERE label = ANY (_labels) AND cluster = _cluster AND name = k.name AND type_key = _key;
    DELETE FROM roster_patches WHERE type_key = _key AND name = k.name;
    DELETE FROM roster_kept WHERE cluster = _cluster AND name = k.name AND type_key = _key;
  END LOOP;
END $$;

-- The update waits for commits in flight, because they have locked the shard.
CREATE OR REPLACE FUNCTION roster_open(
  _cluster int8, _name text[], _part int4[], _type text[], _type_key int8[], _generation int8[], _epoch int8[],
  _owner text[], _over int8[])
RETURNS void LANGUAGE plpgsql {settings} AS $$ DECLARE k record; _side text[]; BEGIN
  {admit}
  SELECT string_to_array(side, ',') INTO _side FROM roster_clusters WHERE id = _cluster FOR SHARE;
  FOR k IN SELECT * FROM unnest(_name, _part, _type, _type_key, _generation, _epoch, _owner, _over)
      AS u (name, part, type, type_key, generation, epoch, owner, expected) WHERE u.owner = ANY (_side) LOOP
    UPDATE roster_shards SET type = k.type, type_key = k.type_key, generation = k.generation, epoch = k.epoch, owner = k.owner
    WHERE cluster = _cluster AND part = k.part AND name = k.name AND epoch = k.expected;
    IF NOT FOUND AND k.expected = 0 AND k.part >= 0 THEN
      INSERT INTO roster_shards (cluster, name, part, type, type_key, generation, epoch, owner)
      VALUES (_cluster, k.name, k.part, k.type, k.type_key, k.generation, k.epoch, k.owner) ON CONFLICT DO NOTHING;
    END IF;
  END LOOP;
END $$;

CREATE OR REPLACE FUNCTION roster_release(_cluster int8, _name text[], _part int4[], _generation int8[], _epoch int8[], _owner text[])
RETURNS void LANGUAGE plpgsql {settings} AS $$ DECLARE k record; BEGIN
  FOR k IN SELECT * FROM unnest(_name, _part, _generation, _epoch, _owner) AS u (name, part, generation, epoch, owner) LOOP
    UPDATE roster_shards SET owner = NULL WHERE cluster = _cluster AND part = k.part AND name = k.name
      AND generation = k.generation AND epoch = k.epoch AND owner = k.owner;
  END LOOP;
END $$;

-- One row for each request, in their order. It leaves out a state and arguments above the limit.
CREATE OR REPLACE FUNCTION roster_load(_cluster int8, _type_key int8[], _name text[], _part int4[], _with_kept int4[], _bytes_max int4[])
RETURNS TABLE (version int8, bytes int4, state bytea, args bytea, has_kept bool)
LANGUAGE plpgsql {settings} AS $$ BEGIN
  {admit}
  RETURN QUERY SELECT w.version, b.bytes,
    CASE WHEN b.bytes <= k.bytes_max THEN w.state END,
    CASE WHEN b.bytes <= k.bytes_max THEN s.args END,
    k.with_kept = 1 AND (SELECT true FROM roster_kept t WHERE t.cluster = _cluster AND t.name = k.name LIMIT 1)
  FROM (SELECT unnest(_type_key) AS type_key, unnest(_name) AS name, unnest(_part) AS part,
          unnest(_with_kept) AS with_kept, unnest(_bytes_max) AS bytes_max) k
  LEFT JOIN LATERAL (
    SELECT r.version, r.state FROM roster_workers r WHERE r.type_key = k.type_key AND r.name = k.name OFFSET 0) w ON true
  LEFT JOIN LATERAL (
    SELECT h.args FROM roster_shards h WHERE k.part < 0 AND h.cluster = _cluster AND h.part = -1 AND h.name = k.name OFFSET 0) s ON true,
  LATERAL (SELECT coalesce(octet_length(w.state), 0) + coalesce(octet_length(s.args), 0) AS bytes) b;
END $$;

-- Takes the distinct leases, the changes, and the kept states that changes have merged.
-- Kinds: 1 updates a state, 2 inserts one without labels, 3 stores one and deletes merged states, 4 erases, 5 deletes.
-- 6 and 7 are like 3, but the state is a mark and what goes to roster_patches: for 6 a whole row, for 7 a patch.
-- Only the loop writes labels. It also takes an update whose labels differ from the stored ones.
-- The arrays of due times and labels end after their last value.
-- After the merged ids, _merged continues with the derived texts, which the function of version 2 ignores. An empty text
-- keeps the stored one.
-- Returns -n if lease n no longer holds, and n if change n conflicts.
CREATE OR REPLACE FUNCTION roster_commit(
  _cluster int8, _shard text[], _part int4[], _type_key int8[], _generation int8[], _epoch int8[], _owner text[], _inserts int4[],
  _lease int4[], _kind int4[], _name text[], _base int8[], _state bytea[], _due int8[], _labels text[],
  _merged_by int4[], _merged text[])
RETURNS int4[] LANGUAGE plpgsql {settings} AS $$
DECLARE
  _derived constant text[] := _merged[cardinality(_merged_by) + 1:];
  _held bool[];
  _added int4[];
  _done int4 := 0;
  _rows int4;
  _serial int8;
  _version int8;
  _had_state bool;
  _had_labels text;
  _had_patches bool;
  _marks constant bytea[] := ARRAY[decode('00726f77', 'hex'), decode('0064656c', 'hex')];
  _problems int4[] := '{}';
  c record;
BEGIN
  {admit}
  SELECT array_agg((
    SELECT true FROM roster_shards s WHERE s.cluster = _cluster AND s.part = k.part AND s.name = k.name
      AND s.generation = k.generation AND s.epoch = k.epoch AND s.owner = k.owner FOR NO KEY UPDATE) IS NOT NULL)
  INTO _held
  FROM (SELECT unnest(_shard) AS name, unnest(_part) AS part, unnest(_generation) AS generation,
          unnest(_epoch) AS epoch, unnest(_owner) AS owner) k;

  IF 1 = ANY (_kind) THEN
    -- A join on the key could be planned as a scan of the whole index while the table is small.
    UPDATE roster_workers w SET version = k.base + 1, state = k.state, due = nullif(k.due, 0), derived = k.derived
    FROM (SELECT unnest(_lease) AS lease, unnest(_kind) AS kind, unnest(_name) AS name,
            unnest(_base) AS base, unnest(_state) AS state, unnest(_due) AS due, unnest(_labels) AS labels,
            unnest(_derived) AS derived) k,
    LATERAL (SELECT r.ctid FROM roster_workers r WHERE r.type_key = _type_key[k.lease] AND r.name = k.name
               AND r.version = k.base AND r.state <> ALL (_marks) AND r.labels IS NOT DISTINCT FROM k.labels OFFSET 0) f
    WHERE k.kind = 1 AND _held[k.lease] AND w.ctid = f.ctid;
    GET DIAGNOSTICS _done = ROW_COUNT;
  END IF;

  IF 2 = ANY (_kind) THEN
    _serial := nextval('roster_serials');
    BEGIN
      INSERT INTO roster_workers (type_key, name, version, generation, state, due, derived)
      SELECT _type_key[k.lease], k.name, 1, _serial, k.state, nullif(k.due, 0), k.derived
      FROM (SELECT unnest(_lease) AS lease, unnest(_kind) AS kind, unnest(_name) AS name, unnest(_state) AS state,
              unnest(_due) AS due, unnest(_derived) AS derived) k
      WHERE k.kind = 2 AND _held[k.lease];
      GET DIAGNOSTICS _rows = ROW_COUNT;
      _done := _done + _rows;
      _added := _inserts;
    EXCEPTION WHEN unique_violation THEN
      -- A repeated commit. The loop below finds the rows that exist.
    END;
  END IF;

  IF _done < cardinality(_kind) THEN
    _added := coalesce(_added, array_fill(0, ARRAY[cardinality(_held)]));
    _rows := (SELECT count(*) FROM unnest(_lease, _kind) AS k (lease, kind) WHERE k.kind <= 2 AND _held[k.lease]);
    FOR c IN SELECT k.*, _type_key[k.lease] AS type_key
        FROM unnest(_lease, _kind, _name, _base, _state, _due, _labels, _derived)
          WITH ORDINALITY AS k (lease, kind, name, base, state, due, labels, derived, n)
        WHERE _held[k.lease] AND (k.kind > 2 OR _done < _rows) LOOP
      SELECT version, state IS NOT NULL, labels, state = ANY (_marks) INTO _version, _had_state, _had_labels, _had_patches
      FROM roster_workers WHERE type_key = c.type_key AND name = c.name;
      IF c.kind = 5 AND (_version IS NULL OR _version = c.base OR _part[c.lease] < 0) THEN
        DELETE FROM roster_workers WHERE type_key = c.type_key AND name = c.name;
        IF _part[c.lease] < 0 THEN
          DELETE FROM roster_shards WHERE cluster = _cluster AND part = -1 AND name = _shard[c.lease];
        END IF;
      ELSIF coalesce(_version, 0) = c.base OR (c.kind = 4 AND _version IS NULL) THEN
        IF c.kind > 5 THEN
          IF c.kind = 6 OR NOT _had_patches THEN
            DELETE FROM roster_patches WHERE type_key = c.type_key AND name = c.name;
            INSERT INTO roster_patches SELECT type_key, version, name, state FROM roster_workers
            WHERE c.kind = 7 AND type_key = c.type_key AND name = c.name;
          END IF;
          INSERT INTO roster_patches VALUES (c.type_key, c.base + 1, c.name, substr(c.state, 5));
          c.state := substr(c.state, 1, 4);
          c.kind := 3;
          _had_patches := false;
        END IF;
        INSERT INTO roster_workers AS w (type_key, name, version, generation, state, due, labels, derived)
        VALUES (c.type_key, c.name, c.base + 1, nextval('roster_serials'), CASE WHEN c.kind < 4 THEN c.state END,
          nullif(c.due, 0), c.labels, c.derived)
        ON CONFLICT (type_key, name) DO UPDATE SET version = excluded.version, state = excluded.state,
          due = excluded.due, labels = excluded.labels, derived = CASE c.derived WHEN '' THEN w.derived ELSE c.derived END,
          generation = CASE WHEN w.state IS NULL THEN excluded.generation ELSE w.generation END;
      ELSE
        IF c.kind = 5 OR coalesce(_version, 0) <> c.base + 1 THEN
          _problems := _problems || c.n::int4;
        END IF;
        CONTINUE;
      END IF;
      IF _had_patches THEN
        DELETE FROM roster_patches WHERE type_key = c.type_key AND name = c.name;
      END IF;
      _added[c.lease] := _added[c.lease] + (c.kind < 4)::int4 - (_had_state IS TRUE)::int4;
      IF _had_labels IS NOT NULL AND _had_labels IS DISTINCT FROM c.labels THEN
        DELETE FROM roster_labels WHERE label = ANY (_had_labels::text[]) AND cluster = _cluster AND name = c.name
          AND type_key = c.type_key AND (label = ANY (c.labels::text[])) IS NOT TRUE;
      END IF;
      IF c.labels IS NOT NULL AND _had_labels IS DISTINCT FROM c.labels THEN
        INSERT INTO roster_labels (cluster, type_key, name, label)
        SELECT _cluster, c.type_key, c.name, unnest(c.labels::text[]) ON CONFLICT DO NOTHING;
      END IF;
      IF c.kind > 2 THEN
        DELETE FROM roster_kept t WHERE t.cluster = _cluster AND t.name = c.name AND t.type_key = c.type_key
          AND (c.kind > 3 OR t.id = ANY (ARRAY(SELECT m.id FROM unnest(_merged_by, _merged) AS m (n, id) WHERE m.n = c.n)));
      END IF;
    END LOOP;
  END IF;

  IF 0 <> ANY (_added) THEN
    INSERT INTO roster_counts AS t (cluster, type, stripe, ids)
    SELECT _cluster, k.type, pg_backend_pid() % 64, sum(k.added)
    FROM (SELECT unnest(_shard) COLLATE "C" AS type, unnest(_part) AS part, unnest(_added) AS added, unnest(_held) AS held) k
    WHERE k.held AND k.part >= 0 AND k.added <> 0 GROUP BY k.type ORDER BY k.type
    ON CONFLICT (cluster, type, stripe) DO UPDATE SET ids = t.ids + excluded.ids;
  END IF;

  IF false = ANY (_held) THEN
    _problems := _problems || ARRAY(SELECT -n FROM unnest(array_positions(_held, false)) AS n);
  END IF;
  RETURN _problems;
END $$;

-- The state of a deleted worker begins with a zero and "del".
CREATE OR REPLACE FUNCTION roster_scan(int8, text, int4) RETURNS TABLE (name text, generation int8, deleted bool)
LANGUAGE sql {settings} SET enable_sort = off AS $$
  SELECT name, generation, substr(state, 1, 4) = decode('0064656c', 'hex') FROM roster_workers
  WHERE type_key = $1 AND name > $2 AND state IS NOT NULL ORDER BY name LIMIT $3
$$;

CREATE OR REPLACE FUNCTION roster_exists(int8, text) RETURNS bool
LANGUAGE plpgsql {settings} AS $$ BEGIN
  RETURN EXISTS (SELECT FROM roster_workers WHERE type_key = $1 AND name = $2 AND substr(state, 1, 4) <> decode('0064656c', 'hex'));
END $$;

-- For each request, the first ids of a type that follow (millis, name) and are not due after "until".
CREATE OR REPLACE FUNCTION roster_due(_cluster int8, _type_key int8[], _millis int8[], _name text[], _until int8[], _limit int4[])
RETURNS TABLE (due int8, name text) LANGUAGE plpgsql {settings} SET enable_sort = off AS $$ BEGIN
  RETURN QUERY SELECT d.* FROM unnest(_type_key, _millis, _name, _until, _limit) AS k (type_key, millis, name, until, ids), LATERAL (
    SELECT w.due, w.name FROM roster_workers w
    WHERE w.type_key = k.type_key AND (w.due, w.name) > (k.millis, k.name) AND w.due <= k.until
    ORDER BY w.due, w.name LIMIT k.ids) d;
END $$;

CREATE OR REPLACE FUNCTION roster_labelled(int8, text, text, int4) RETURNS SETOF text
LANGUAGE sql {settings} SET enable_sort = off SET enable_hashagg = off AS $$
  SELECT DISTINCT name FROM roster_labels WHERE label = $2 AND cluster = $1 AND name > $3 ORDER BY name LIMIT $4
$$;

CREATE OR REPLACE FUNCTION roster_count(int8) RETURNS TABLE (type text, ids int8)
LANGUAGE sql {settings} AS $$
  SELECT type, sum(ids)::int8 FROM roster_counts WHERE cluster = $1 GROUP BY type HAVING sum(ids) <> 0
$$;

CREATE OR REPLACE FUNCTION roster_keep(int8, text, text, text, text, int8, int8, bytea, int8) RETURNS void
LANGUAGE sql {settings} AS $$
  INSERT INTO roster_kept (cluster, type, name, id, node, since_millis, base_hash, state, type_key, serial)
  VALUES ($1, $2, $3, $4, $5, $6, $7, $8, $9, nextval('roster_serials')) ON CONFLICT DO NOTHING
$$;

CREATE OR REPLACE FUNCTION roster_oldest_kept(int8, int4) RETURNS TABLE (type text, name text, id text, node text, since_millis int8, bytes int4)
LANGUAGE sql {settings} AS $$
  SELECT type, name, id, node, since_millis, octet_length(state) FROM roster_kept WHERE cluster = $1 ORDER BY serial LIMIT $2
$$;

CREATE OR REPLACE FUNCTION roster_kept_of(int8, text) RETURNS TABLE (type text, name text, id text, node text, since_millis int8, bytes int4)
LANGUAGE sql {settings} AS $$
  SELECT type, name, id, node, since_millis, octet_length(state) FROM roster_kept WHERE cluster = $1 AND name = $2 ORDER BY serial
$$;

CREATE OR REPLACE FUNCTION roster_kept_state(int8, text, text) RETURNS TABLE (base_hash int8, state bytea)
LANGUAGE sql {settings} AS $$
  SELECT base_hash, state FROM roster_kept WHERE cluster = $1 AND name = $2 AND id = $3
$$;

CREATE OR REPLACE FUNCTION roster_discard(int8, text, text) RETURNS SETOF text
LANGUAGE sql {settings} AS $$
  DELETE FROM roster_kept WHERE cluster = $1 AND name = $2 AND id = $3 RETURNING id
$$;

CREATE OR REPLACE FUNCTION roster_beat(int8, text, text, int4, text, int8)
RETURNS TABLE (node text, host text, port int4, reaches text, beats int8, side_version int8, side text)
LANGUAGE plpgsql {settings} AS $$
#variable_conflict use_column
BEGIN
  {admit}
  -- A heartbeat need not be durable, so it does not wait for the disk.
  SET LOCAL synchronous_commit = off;
  INSERT INTO roster_nodes (cluster, node, host, port, reaches, beats, seen) VALUES ($1, $2, $3, $4, $5, $6, now())
  ON CONFLICT (cluster, node) DO UPDATE SET host = $3, port = $4, reaches = $5, beats = $6, seen = now();
  DELETE FROM roster_nodes WHERE cluster = $1 AND node = ANY (ARRAY(
    SELECT node FROM roster_nodes WHERE cluster = $1 AND seen < now() - interval '1 hour' FOR UPDATE SKIP LOCKED));
  RETURN QUERY SELECT n.node, n.host, n.port, n.reaches, n.beats, c.side_version, c.side
  FROM roster_nodes n, roster_clusters c WHERE n.cluster = $1 AND c.id = $1 ORDER BY n.seen;
END $$;

CREATE OR REPLACE FUNCTION roster_choose(int8, int8, text) RETURNS TABLE (side_version int8, side text)
LANGUAGE sql {settings} AS $$
  UPDATE roster_clusters SET side_version = $2, side = $3 WHERE id = $1 AND side_version = $2 - 1;
  SELECT side_version, side FROM roster_clusters WHERE id = $1
$$;

CREATE OR REPLACE FUNCTION roster_leave(int8, text) RETURNS void
LANGUAGE sql {settings} AS $$
  DELETE FROM roster_nodes WHERE cluster = $1 AND node = $2
$$;

CREATE OR REPLACE FUNCTION roster_seeds(int8) RETURNS TABLE (host text, port int4)
LANGUAGE sql {settings} AS $$
  SELECT host, port FROM roster_nodes WHERE cluster = $1 ORDER BY seen DESC LIMIT 16
$$;

INSERT INTO roster_schema SELECT v, v FROM generate_series(2, 3) v WHERE v NOT IN (SELECT version FROM roster_schema);
END IF;

-- Replacing the view keeps its grants and the views that use it, but not its options. No node waits for its lock.
IF (SELECT max(version) FROM roster_schema) = 3 AND (to_regclass('roster_states') IS NULL OR {old view}) THEN
PERFORM set_config('lock_timeout', '10s', true);
DECLARE _options text := (SELECT array_to_string(reloptions, ',') FROM pg_class WHERE oid = to_regclass('roster_states'));
BEGIN
-- The CASE lets a report's casts run only after the joins, and so only on the rows of its type and cluster.
CREATE OR REPLACE VIEW roster_states AS
  SELECT c.name AS cluster, t.type, substr(w.name, length(t.type) + 2) AS id,
    timestamptz 'epoch' + split_part(w.derived, ' ', 1)::int8 * interval '1 ms' AS changed_at,
    CASE WHEN w.type_key = t.type_key AND c.id = t.cluster
      THEN nullif(substr(w.derived, strpos(w.derived, ' ') + 1), '')::jsonb END AS state
  FROM (SELECT DISTINCT cluster, type, type_key FROM roster_shards WHERE part >= 0) t
  JOIN roster_clusters c ON c.id = t.cluster JOIN roster_workers w USING (type_key)
  WHERE w.derived IS NOT NULL;
IF _options <> '' THEN
  EXECUTE 'ALTER VIEW roster_states SET (' || _options || ')';
END IF;
END;
END IF;
