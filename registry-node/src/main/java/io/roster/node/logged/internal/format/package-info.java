/** What the voters' log stores of the registry, and its encoding as Protobuf. */
@NullMarked
package io.roster.node.logged.internal.format;

import org.jspecify.annotations.NullMarked;
