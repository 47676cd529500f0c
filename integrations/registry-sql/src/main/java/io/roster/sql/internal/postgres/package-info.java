/** The store in PostgreSQL: connections, transactions and statements. */
@NullMarked
package io.roster.sql.internal.postgres;

import org.jspecify.annotations.NullMarked;
