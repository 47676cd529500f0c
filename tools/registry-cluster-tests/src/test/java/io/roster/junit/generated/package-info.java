/**
 * Tests features in combination. {@link Generator} derives a {@link Script} from a seed, {@link
 * Runner} runs it on a test cluster, and {@link Rules} checks its {@link History}.
 *
 * <p>A seed fixes the script but not the order of threads, so a failure may need several runs.
 */
@NullMarked
package io.roster.junit.generated;

import org.jspecify.annotations.NullMarked;
