/**
 * Encodes records and sealed interfaces in protobuf wire format; start with {@link
 * io.roster.net.codec.MessageTypes}.
 */
@NullMarked
package io.roster.net.codec;

import org.jspecify.annotations.NullMarked;
