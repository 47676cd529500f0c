/** Drills of ordinary work in large amounts: bursts beside a bystander, and long churn. */
@NullMarked
package io.roster.testkit.drill.internal.stress;

import org.jspecify.annotations.NullMarked;
