/** The port of a kind of database, and the SQL that all kinds share. */
@NullMarked
package io.roster.sql.internal.backend;

import org.jspecify.annotations.NullMarked;
