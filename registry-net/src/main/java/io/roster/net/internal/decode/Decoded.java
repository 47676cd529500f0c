package io.roster.net.internal.decode;

/** The result of decoding a message that has come over the network. */
public sealed interface Decoded {

  /** {@code heapBytes} is what to charge for it, and at least its encoded size. */
  record Message(Object value, int heapBytes) implements Decoded {}

  record Invalid(String reason) implements Decoded {}

  /** The budget has no room for it. */
  record NoRoom() implements Decoded {}
}
