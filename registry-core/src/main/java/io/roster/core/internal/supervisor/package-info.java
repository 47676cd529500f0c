/** What supervisors tell the operators of their node. */
@NullMarked
package io.roster.core.internal.supervisor;

import org.jspecify.annotations.NullMarked;
