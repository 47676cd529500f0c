package io.roster.node.http.internal;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.hash.Hashing;
import com.google.common.io.BaseEncoding;
import com.google.gson.JsonElement;
import io.roster.core.identity.Alias;
import io.roster.core.identity.ProcessName;
import io.roster.core.process.ProcessSystem;
import io.roster.core.server.ReplyTo;
import io.roster.net.codec.CodecException;
import io.roster.net.codec.Encoded;
import io.roster.net.internal.call.OnceCalls;
import io.roster.node.common.internal.json.JsonMessages;
import io.roster.node.http.internal.HttpFailure.Code;
import io.roster.worker.WorkerRef;
import io.roster.worker.WorkerType;
import io.roster.worker.Workers;
import java.util.Optional;
import java.util.function.Function;
import org.jspecify.annotations.Nullable;

/** A call whose message is given as JSON. The admin port and the HTTP port share it. */
public final class JsonCall {

  public static final String KEY_HEADER = "Idempotency-Key";

  private final JsonMessages messages;
  private final String type;
  private final String json;

  /** The message with a reply handle that leads nowhere. */
  private final Object sample;

  /** Decoding it is faster than reading the JSON again. */
  private @Nullable Encoded encoded;

  private JsonCall(JsonMessages messages, String type, String json, Object sample) {
    this.messages = messages;
    this.type = type;
    this.json = json;
    this.sample = sample;
  }

  /**
   * Reads the message before the call begins, so that bad input leaves nothing pending.
   *
   * @throws IllegalArgumentException if the type is unknown or the JSON does not match it
   */
  public static JsonCall read(
      ProcessSystem system, JsonMessages messages, String type, String json) {
    ReplyTo<Object> nowhere = ReplyTo.of(system, new Alias(system.node(), 0));
    return new JsonCall(messages, type, json, messages.read(type, json, Optional.of(nowhere)));
  }

  public Object message(ReplyTo<Object> replyTo) {
    try {
      if (encoded != null) {
        return messages.codec().decode(encoded.type(), encoded.value(), _ -> replyTo);
      }
    } catch (CodecException _) {
      // The limits of the decoder do not apply to a recipient on this node.
    }
    return messages.read(type, json, Optional.of(replyTo));
  }

  /** {@code key} is from {@link #key}. */
  public WorkerRef<Object> withKey(WorkerRef<Object> worker, String key) {
    return OnceCalls.withKey(worker, key, type + "\n" + json);
  }

  /** Without a handle, the message would run and its call would time out. */
  void requireReplyHandle() {
    try {
      encoded = messages.codec().encode(sample);
      if (encoded.replyTo().isEmpty()) {
        throw Code.BAD_REQUEST.expected("a message with a reply handle", type + " (use /cast)");
      }
    } catch (CodecException e) {
      throw Code.BAD_REQUEST.because(String.valueOf(e.getMessage()));
    }
  }

  @SuppressWarnings("unchecked") // the class of a message is known only at run time
  public static WorkerRef<Object> worker(
      Workers workers, WorkerType<?, ?, ?> type, ProcessName name) {
    return (WorkerRef<Object>) workers.worker(type, type.idOf(name).orElse(name.value()));
  }

  /**
   * The worker's key for a header, with or without quotes. It is stored, so its form must not
   * change. A hash keeps it short.
   */
  public static String key(String caller, String header) {
    boolean isQuoted = header.length() > 2 && header.startsWith("\"") && header.endsWith("\"");
    String key = isQuoted ? header.substring(1, header.length() - 1) : header;
    byte[] hash = Hashing.sha256().hashString(caller + "\n" + key, UTF_8).asBytes();
    return "$http/" + BaseEncoding.base64Url().encode(hash, 0, 18);
  }

  /** A reply that cannot be written is no fault of the request, which has run. */
  public static <T extends JsonElement> T write(Object reply, Function<Object, T> writer) {
    try {
      return writer.apply(reply);
    } catch (RuntimeException | StackOverflowError e) {
      throw Code.REPLY_UNUSABLE.because(
          "the call ran, but its reply cannot be written as JSON: " + e);
    }
  }
}
