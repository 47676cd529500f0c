/** Tests of what operators see of nodes with a database. */
@NullMarked
package io.roster.testkit.operations;

import org.jspecify.annotations.NullMarked;
