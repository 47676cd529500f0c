/** A node's view of itself, its readiness, and checks for {@code roster doctor}. */
@NullMarked
package io.roster.node.admin.internal.health;

import org.jspecify.annotations.NullMarked;
