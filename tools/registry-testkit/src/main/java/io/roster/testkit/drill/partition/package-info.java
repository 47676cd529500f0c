/** The partition drill: splits a real cluster and checks its names and traffic. */
@NullMarked
package io.roster.testkit.drill.partition;

import org.jspecify.annotations.NullMarked;
