/** The protobuf encoding of group changes and publications. */
@NullMarked
package io.roster.node.groups.wire;

import org.jspecify.annotations.NullMarked;
