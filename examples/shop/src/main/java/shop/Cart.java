package shop;

import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.worker.Worker;
import io.roster.worker.WorkerType;
import java.util.Map;
import java.util.TreeMap;

// @start region=cart
/** One customer's cart. Its state is the count of each item. */
public class Cart implements Worker<Map<String, Integer>, Cart.Message> {

  public static final WorkerType<Map<String, Integer>, Message, String> TYPE =
      WorkerType.perId("cart", Cart.class, worker -> new Cart()).withMerge(Cart::merge);

  public sealed interface Message {}

  public record Add(String item, int count, ReplyTo<Integer> reply) implements Message {}

  public record Items(ReplyTo<Map<String, Integer>> reply) implements Message {}

  @Override
  public Map<String, Integer> initialState() {
    return Map.of();
  }

  @Override
  public Next<Map<String, Integer>> handle(Message message, Map<String, Integer> items) {
    var next = new TreeMap<>(items);
    switch (message) {
      case Add(var item, var count, var reply) ->
          reply.reply(next.merge(item, count, Integer::sum));
      case Items(var reply) -> reply.reply(items);
    }
    return Next.proceed(next);
  }

  /** Without a database, both sides of a network split continue. This keeps the items of both. */
  static Map<String, Integer> merge(Map<String, Integer> one, Map<String, Integer> other) {
    var merged = new TreeMap<>(one);
    other.forEach((item, count) -> merged.merge(item, count, Math::max));
    return merged;
  }
}
// @end
