/** The store in a SQLite file. */
@NullMarked
package io.roster.sql.internal.sqlite;

import org.jspecify.annotations.NullMarked;
