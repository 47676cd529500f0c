-- Each row has the highest fencing token that has written it.

CREATE TABLE IF NOT EXISTS sessions (
  id       TEXT   PRIMARY KEY,
  token    BIGINT NOT NULL,
  requests BIGINT NOT NULL
);

CREATE TABLE IF NOT EXISTS report (
  id       INTEGER PRIMARY KEY CHECK (id = 1),
  token    BIGINT  NOT NULL,
  sessions BIGINT  NOT NULL,
  requests BIGINT  NOT NULL
);
