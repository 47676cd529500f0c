/** The side of a node that {@code roster drill app} or {@code --node-command} has started. */
@NullMarked
package io.roster.node.admin.internal.probe;

import org.jspecify.annotations.NullMarked;
