/** Tests with two versions of an application, which they compile themselves. */
@NullMarked
package io.roster.junit.deploy;

import org.jspecify.annotations.NullMarked;
