/** What supervisors learn from their node, and tell its operators. */
@NullMarked
package io.roster.core.internal.supervisor;

import org.jspecify.annotations.NullMarked;
