/** Keeps the output of a passing build free of the errors that its tests provoke. */
@NullMarked
package io.roster.testlog;

import org.jspecify.annotations.NullMarked;
