/** The drill of a user's own modules and load. */
@NullMarked
package io.roster.testkit.drill.internal.app;

import org.jspecify.annotations.NullMarked;
