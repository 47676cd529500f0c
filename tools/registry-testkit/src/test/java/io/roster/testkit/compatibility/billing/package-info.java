/** A program with a job and a calendar timer, which also starts on a release without them. */
@NullMarked
package io.roster.testkit.compatibility.billing;

import org.jspecify.annotations.NullMarked;
