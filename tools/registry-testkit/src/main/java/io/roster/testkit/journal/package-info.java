/** The workload of the workers drill: workers that store numbers, and their clients. */
@NullMarked
package io.roster.testkit.journal;

import org.jspecify.annotations.NullMarked;
