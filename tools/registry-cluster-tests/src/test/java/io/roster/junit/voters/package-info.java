/**
 * What programs can observe of a cluster with voters. These tests use only public API, so they hold
 * however the voters agree.
 */
@NullMarked
package io.roster.junit.voters;

import org.jspecify.annotations.NullMarked;
