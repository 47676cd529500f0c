/** Lists, watches and leases for programs outside the cluster. Start at {@code RegistryService}. */
@NullMarked
package io.roster.node.internal.registry;

import org.jspecify.annotations.NullMarked;
