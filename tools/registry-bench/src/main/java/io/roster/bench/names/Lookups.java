package io.roster.bench.names;

import com.google.common.primitives.Doubles;
import io.roster.bench.Harness;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.names.GlobalNames;
import java.util.ArrayList;
import java.util.Collections;
import java.util.Random;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.IntUnaryOperator;
import java.util.stream.IntStream;

/** Looks up every name in random order, in turns in the node and in a bare map. */
final class Lookups {

  private static final int WARM_UPS = 4;
  private static final int PASSES = 7;

  /** Short calls get compiled as whole methods. */
  private static final int CHUNK = 1_000;

  private final GlobalNames names;
  private final ConcurrentHashMap<ProcessName, Pid> bare = new ConcurrentHashMap<>();

  /** Equal to the keys of both tables, and identical to none. */
  private final ProcessName[] keys;

  Lookups(GlobalNames names, NameRange range) {
    this.names = names;
    var order = new ArrayList<Integer>();
    for (int i = 0; i < range.size(); i++) {
      bare.put(range.get(i), names.whereis(range.get(i)).orElseThrow());
      order.add(i);
    }
    Collections.shuffle(order, new Random(1));
    keys = order.stream().map(range::get).toArray(ProcessName[]::new);
  }

  /** The lookups per second in each pass of the node, and then in each pass of the map. */
  double[] rates() {
    var ours = new double[PASSES];
    var theirs = new double[PASSES];
    for (int pass = -WARM_UPS; pass < PASSES; pass++) {
      ours[Math.max(0, pass)] = rate(this::inNode);
      theirs[Math.max(0, pass)] = rate(this::inMap);
    }
    return Doubles.concat(ours, theirs);
  }

  private double rate(IntUnaryOperator chunk) {
    long begun = System.nanoTime();
    int found = IntStream.iterate(0, i -> i < keys.length, i -> i + CHUNK).map(chunk).sum();
    double seconds = Harness.secondsSince(begun);
    if (found != keys.length) {
      throw new IllegalStateException("expected %d owners, got: %d".formatted(keys.length, found));
    }
    return found / seconds;
  }

  private int inNode(int from) {
    int found = 0;
    for (int i = from; i < Math.min(keys.length, from + CHUNK); i++) {
      found += names.whereis(keys[i]).isPresent() ? 1 : 0;
    }
    return found;
  }

  private int inMap(int from) {
    int found = 0;
    for (int i = from; i < Math.min(keys.length, from + CHUNK); i++) {
      found += bare.containsKey(keys[i]) ? 1 : 0;
    }
    return found;
  }
}
