/** Tests of the stores: the model in memory, SQLite and PostgreSQL. */
@NullMarked
package io.roster.testkit.store;

import org.jspecify.annotations.NullMarked;
