/** Filters the lists of the admin port, and cuts them into pages. */
@NullMarked
package io.roster.node.admin.internal.list;

import org.jspecify.annotations.NullMarked;
