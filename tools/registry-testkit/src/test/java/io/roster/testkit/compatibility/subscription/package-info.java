/** Like the package {@code program}, for the releases with leases, HTTP, jobs and schema 3. */
@NullMarked
package io.roster.testkit.compatibility.subscription;

import org.jspecify.annotations.NullMarked;
