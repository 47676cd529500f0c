package io.roster.core.server;

/** Thrown by {@link CallResult#orElseThrow} if the call failed. */
public final class CallException extends RuntimeException {

  private static final long serialVersionUID = 1L;

  private final transient CallFailure failure;

  public CallException(CallFailure failure) {
    super("no reply: " + failure);
    this.failure = failure;
  }

  public CallFailure failure() {
    return failure;
  }
}
