/** What the groups of admin routes share. */
@NullMarked
package io.roster.node.admin.internal;

import org.jspecify.annotations.NullMarked;
