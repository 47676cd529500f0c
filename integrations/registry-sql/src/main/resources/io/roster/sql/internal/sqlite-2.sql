ALTER TABLE roster_workers ADD due INTEGER;
ALTER TABLE roster_workers ADD labels TEXT;
ALTER TABLE roster_workers ADD deleted INTEGER NOT NULL DEFAULT 0;

CREATE INDEX roster_workers_due ON roster_workers (type_key, due, name) WHERE due IS NOT NULL;

CREATE TABLE roster_labels (
  type_key INTEGER NOT NULL,
  name     TEXT NOT NULL,
  label    TEXT NOT NULL,
  cluster  INTEGER NOT NULL,
  PRIMARY KEY (type_key, name, label)
) WITHOUT ROWID;

CREATE INDEX roster_labels_names ON roster_labels (cluster, label, name);

INSERT INTO roster_schema VALUES (2);
