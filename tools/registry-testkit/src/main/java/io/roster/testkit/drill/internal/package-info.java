/** What several drills share. */
@NullMarked
package io.roster.testkit.drill.internal;

import org.jspecify.annotations.NullMarked;
