/** The examples of the pages in {@code docs/applications}. */
@NullMarked
package io.roster.junit.embedding;

import org.jspecify.annotations.NullMarked;
