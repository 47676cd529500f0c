/** JMH benchmarks of single operations. */
@NullMarked
package io.roster.bench.jmh;

import org.jspecify.annotations.NullMarked;
