/** The programs with which each release has recorded what it can store. */
@NullMarked
package io.roster.junit.stored;

import org.jspecify.annotations.NullMarked;
