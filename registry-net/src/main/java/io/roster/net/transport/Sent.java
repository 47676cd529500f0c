package io.roster.net.transport;

/** The result of queuing a frame. Only {@link Queued} has added it to the send buffer. */
public sealed interface Sent {

  /** The frame is in the send buffer. It is lost if the connection breaks. */
  record Queued() implements Sent {}

  record NotConnected() implements Sent {}

  /** The send buffer is full. */
  record Overloaded(long bufferedBytes) implements Sent {}

  record TooLarge(long bytes, long bytesMax) implements Sent {}
}
