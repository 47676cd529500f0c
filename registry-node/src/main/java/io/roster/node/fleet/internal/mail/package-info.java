/** What a worker stores beside its state, and the pure logic that handles each message once. */
@NullMarked
package io.roster.node.fleet.internal.mail;

import org.jspecify.annotations.NullMarked;
