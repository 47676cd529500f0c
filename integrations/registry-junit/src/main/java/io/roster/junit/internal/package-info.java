/**
 * Stores in one JVM, which replace Hazelcast and the database in tests. The tests of {@code
 * registry-node} also compile this package, so it must not use the rest of its module.
 */
@NullMarked
package io.roster.junit.internal;

import org.jspecify.annotations.NullMarked;
