/** Like the package {@code program}, for the releases with databases and exactly-once calls. */
@NullMarked
package io.roster.testkit.compatibility.bank;

import org.jspecify.annotations.NullMarked;
