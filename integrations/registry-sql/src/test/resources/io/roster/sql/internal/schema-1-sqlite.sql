-- A database as nodes with schema 1 left it.
CREATE TABLE roster_clusters (
  id           INTEGER PRIMARY KEY,
  name         TEXT NOT NULL UNIQUE,
  shards       INTEGER NOT NULL,
  side_version INTEGER NOT NULL DEFAULT 0,
  side         TEXT NOT NULL DEFAULT '',
  generations  INTEGER NOT NULL DEFAULT 0
);
INSERT INTO "roster_clusters" VALUES(3795877464932143120,'shop',256,1,'a#1',1);
CREATE TABLE roster_counts (
  cluster INTEGER NOT NULL,
  type    TEXT NOT NULL,
  ids     INTEGER NOT NULL,
  PRIMARY KEY (cluster, type)
) WITHOUT ROWID;
INSERT INTO "roster_counts" VALUES(3795877464932143120,'cart',2);
CREATE TABLE roster_kept (
  serial       INTEGER PRIMARY KEY,
  cluster      INTEGER NOT NULL,
  name         TEXT NOT NULL,
  id           TEXT NOT NULL,
  type         TEXT NOT NULL,
  type_key     INTEGER NOT NULL,
  node         TEXT NOT NULL,
  since_millis INTEGER NOT NULL,
  base_hash    INTEGER NOT NULL,
  state        BLOB NOT NULL,
  UNIQUE (cluster, name, id)
);
INSERT INTO "roster_kept" VALUES(1,3795877464932143120,'x','k','cart',8797624419565893488,'a',5,-6,X'6B657074');
CREATE TABLE roster_nodes (
  serial  INTEGER PRIMARY KEY,
  cluster INTEGER NOT NULL,
  node    TEXT NOT NULL,
  host    TEXT NOT NULL,
  port    INTEGER NOT NULL,
  reaches TEXT NOT NULL,
  beats   INTEGER NOT NULL,
  seen    INTEGER NOT NULL,
  UNIQUE (cluster, node)
);
CREATE TABLE roster_schema (version INTEGER PRIMARY KEY);
INSERT INTO "roster_schema" VALUES(1);
CREATE TABLE roster_shards (
  cluster    INTEGER NOT NULL,
  part       INTEGER NOT NULL,
  name       TEXT NOT NULL,
  type       TEXT NOT NULL,
  type_key   INTEGER NOT NULL,
  generation INTEGER NOT NULL,
  epoch      INTEGER NOT NULL,
  owner      TEXT,
  args       BLOB,
  PRIMARY KEY (cluster, part, name)
);
INSERT INTO "roster_shards" VALUES(3795877464932143120,7,'cart','cart',8797624419565893488,0,1,'a#1',NULL);
CREATE TABLE roster_workers (
  type_key   INTEGER NOT NULL,
  version    INTEGER NOT NULL,
  generation INTEGER NOT NULL,
  name       TEXT NOT NULL,
  state      BLOB,
  PRIMARY KEY (type_key, name)
);
INSERT INTO "roster_workers" VALUES(8797624419565893488,1,1,'x',X'6F6E65');
INSERT INTO "roster_workers" VALUES(8797624419565893488,2,1,'y',X'74776F');
