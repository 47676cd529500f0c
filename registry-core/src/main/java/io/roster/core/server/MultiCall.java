package io.roster.core.server;

import java.time.Duration;
import java.util.ArrayList;
import java.util.Collection;
import java.util.Collections;
import java.util.LinkedHashMap;
import java.util.Map;
import java.util.function.Function;

/**
 * The results of one call to several servers, in the order of the servers.
 *
 * @see <a href="https://www.erlang.org/doc/apps/stdlib/gen_server.html#multi_call/4">multi_call</a>
 */
public record MultiCall<M, R>(
    Map<ServerRef<M>, R> replies, Map<ServerRef<M>, CallFailure> failures) {

  public MultiCall {
    replies = Collections.unmodifiableMap(new LinkedHashMap<>(replies));
    failures = Collections.unmodifiableMap(new LinkedHashMap<>(failures));
  }

  /** Calls all servers concurrently, with a shared deadline. */
  public static <M, R> MultiCall<M, R> call(
      Collection<ServerRef<M>> servers,
      Function<ReplyTo<R>, ? extends M> request,
      Duration timeout) {
    var pending = new ArrayList<PendingReply<R>>(servers.size());
    for (ServerRef<M> server : servers) {
      pending.add(server.ask(request, timeout));
    }
    var replies = new LinkedHashMap<ServerRef<M>, R>();
    var failures = new LinkedHashMap<ServerRef<M>, CallFailure>();
    int at = 0;
    for (ServerRef<M> server : servers) {
      switch (pending.get(at++).await(timeout)) {
        case CallResult.Replied<R>(R value) -> replies.put(server, value);
        case CallResult.Failed<R>(CallFailure failure) -> failures.put(server, failure);
      }
    }
    return new MultiCall<>(replies, failures);
  }
}
