package io.roster.node.http.internal;

import com.google.common.base.Ascii;
import com.google.common.collect.ImmutableMap;
import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.signal.ExitReason;
import io.roster.net.internal.call.OnceCalls;
import io.roster.net.wire.RegistryReply;
import io.roster.node.common.internal.Words;
import java.util.Map;

/** Why a request failed, with the status and the body of its response. */
public final class HttpFailure extends RuntimeException {

  private static final long serialVersionUID = 1L;
  private static final int TEXT_CHARS_MAX = 4_000;

  /** Programs rely on these names, in lower case. Only 500 and 504 can follow an effect. */
  enum Code {
    BAD_REQUEST(400),
    KEY_UNSUPPORTED(400),
    TLS_REQUIRED(400),
    UNAUTHORIZED(401),
    FORBIDDEN(403),
    NO_SUCH_ROUTE(404),
    NO_SUCH_TYPE(404),
    NO_SUCH_NAME(404),
    TAKEN(409),
    LEASE_ENDED(410),
    TOO_LARGE(413),
    KEY_REUSED(422),
    OVERLOADED(503),
    UNAVAILABLE(503),
    PROCESS_FAILED(500),
    REPLY_UNUSABLE(500),
    UNKNOWN(500),
    TIMEOUT(504);

    final int status;

    Code(int status) {
      this.status = status;
    }

    HttpFailure because(String reason) {
      return new HttpFailure(this, status, reason);
    }

    HttpFailure expected(String what, Object got) {
      return because("expected " + what + ", got: " + got);
    }
  }

  final Code code;
  public final int status;

  private HttpFailure(Code code, int status, String reason) {
    super(Ascii.truncate(reason, TEXT_CHARS_MAX, "…"), null, false, false);
    this.code = code;
    this.status = status;
  }

  /** For the cases of a code that HTTP has a status of their own for. */
  HttpFailure withStatus(int precise) {
    return new HttpFailure(code, precise, String.valueOf(getMessage()));
  }

  /** Returns the reply, or throws its failure with {@code action} before the reason. */
  public static <T> T valueOf(CallResult<T> result, String action) {
    if (result instanceof CallResult.Failed<T>(CallFailure failure)) {
      throw codeOf(failure).because(action + ": " + Words.of(failure));
    }
    return result.orElseThrow();
  }

  private static Code codeOf(CallFailure failure) {
    return switch (failure) {
      case CallFailure.NoSuchName _, CallFailure.ServerDown(_, ExitReason.NoProcess _) ->
          Code.NO_SUCH_NAME;
      case CallFailure.Overloaded _ -> Code.OVERLOADED;
      case CallFailure.TooLarge _ -> Code.TOO_LARGE;
      case CallFailure.NotEncodable _ -> Code.BAD_REQUEST;
      case CallFailure.TimedOut _ -> Code.TIMEOUT;
      case CallFailure.NotSent _ when failure.equals(OnceCalls.KEY_REUSED) -> Code.KEY_REUSED;
      case CallFailure.ServerDown _ when !failure.certainlyNotRun() -> Code.PROCESS_FAILED;
      default -> failure.certainlyNotRun() ? Code.UNAVAILABLE : Code.UNKNOWN;
    };
  }

  static HttpFailure of(RegistryReply.Failed failed) {
    Code code =
        switch (failed.problem()) {
          case UNKNOWN -> Code.UNKNOWN;
          case INVALID -> Code.BAD_REQUEST;
          case FORBIDDEN -> Code.FORBIDDEN;
          case ENDED -> Code.LEASE_ENDED;
          case FULL -> Code.OVERLOADED;
          case UNAVAILABLE -> Code.UNAVAILABLE;
        };
    return code.because(failed.detail());
  }

  public Map<String, Object> body() {
    return ImmutableMap.of(
        "error",
        String.valueOf(getMessage()),
        "code",
        Ascii.toLowerCase(code.name()),
        "mayHaveRun",
        code.status == 500 || code.status == 504);
  }
}
