/** The partition drill with one node that is half broken. Start at {@code SickDrill}. */
@NullMarked
package io.roster.testkit.drill.internal.sick;

import org.jspecify.annotations.NullMarked;
