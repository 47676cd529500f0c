/** Frames of groups and topics, to bytes and back. */
@NullMarked
package io.roster.node.groups.wire;

import org.jspecify.annotations.NullMarked;
