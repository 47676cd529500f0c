/** Node-local registries with unique or duplicate keys. */
@NullMarked
package io.roster.core.registry;

import org.jspecify.annotations.NullMarked;
