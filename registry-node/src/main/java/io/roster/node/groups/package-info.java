/** Process groups and topics across nodes. */
@NullMarked
package io.roster.node.groups;

import org.jspecify.annotations.NullMarked;
