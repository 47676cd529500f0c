/**
 * What programs can observe of voters in real JVMs. These tests use only public API, so they hold
 * however the voters agree.
 */
@NullMarked
package io.roster.testkit.voters;

import org.jspecify.annotations.NullMarked;
