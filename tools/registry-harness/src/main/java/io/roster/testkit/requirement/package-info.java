/**
 * Skips or fails tests that need more than a JVM; see {@link
 * io.roster.testkit.requirement.Requires}.
 */
@NullMarked
package io.roster.testkit.requirement;

import org.jspecify.annotations.NullMarked;
