/** Runs the examples of the pages in {@code docs/registry}. */
@NullMarked
package io.roster.junit.registryguide;

import org.jspecify.annotations.NullMarked;
