/** {@code roster bench growth}: how the cost of each feature grows with the size of its work. */
@NullMarked
package io.roster.bench.growth;

import org.jspecify.annotations.NullMarked;
