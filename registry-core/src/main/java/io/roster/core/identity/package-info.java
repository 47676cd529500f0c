/** Identifiers of nodes, processes, monitors and reply addresses. */
@NullMarked
package io.roster.core.identity;

import org.jspecify.annotations.NullMarked;
