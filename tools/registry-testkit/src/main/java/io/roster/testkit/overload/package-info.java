/** The workers and clients of the overload drill. */
@NullMarked
package io.roster.testkit.overload;

import org.jspecify.annotations.NullMarked;
