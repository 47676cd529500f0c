/**
 * The store of shards and states in PostgreSQL or SQLite. Begin with {@code SqlDatabase}, which
 * turns the port's methods into requests to a {@code Backend}.
 */
@NullMarked
package io.roster.sql.internal;

import org.jspecify.annotations.NullMarked;
