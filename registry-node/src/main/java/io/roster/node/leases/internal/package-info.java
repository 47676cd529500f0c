/** Lists, watches and leases for programs outside the cluster. Start at {@code RegistryService}. */
@NullMarked
package io.roster.node.leases.internal;

import org.jspecify.annotations.NullMarked;
