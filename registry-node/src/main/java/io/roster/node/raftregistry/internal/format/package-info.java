/** What the voters' log stores of the registry, and its encoding as Protobuf. */
@NullMarked
package io.roster.node.raftregistry.internal.format;

import org.jspecify.annotations.NullMarked;
