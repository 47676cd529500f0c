package io.roster.testkit.compatibility.program;

import com.google.gson.Gson;
import com.google.gson.JsonParser;
import java.lang.reflect.Constructor;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Proxy;
import java.lang.reflect.Type;
import java.nio.file.Path;
import java.time.Duration;
import java.util.ArrayList;
import java.util.Comparator;
import java.util.List;
import java.util.Map;
import java.util.OptionalLong;
import java.util.function.Consumer;
import java.util.stream.Stream;

/**
 * Like {@link NameSurvey}, for the drills. They take minutes, so this builds their verdicts from
 * sample values. It uses reflection, because the constructors are no API and differ between builds.
 */
public final class DrillSurvey {

  private DrillSurvey() {}

  public static void main(String[] args) throws ReflectiveOperationException {
    print("bank", create("workers.BankVerdict"));
    print("fleet", create("internal.fleet.FleetVerdict"));
    print("gossip", create("gossip.GossipVerdict"));
    print("intruder", create("intruder.IntruderVerdict"));
    print("overload", create("workers.OverloadVerdict"));
    print("workers", create("workers.WorkerVerdict"));
    print("partition (leases)", create("internal.lease.LeaseVerdict"));
    print("partition (quorum)", create("quorum.QuorumVerdict"));
    print("partition (sick)", create("internal.sick.SickVerdict"));
    print("partition", create("partition.PartitionVerdict"));
    var traffic =
        new Gson().toJsonTree(NameSurvey.invoke(create("partition.TrafficChecker"), "counts"));
    JsonKeys.of("roster drill partition", traffic).forEach(System.out::println);

    Object app = create("internal.app.AppVerdict");
    var lost = app.getClass().getDeclaredField("lost");
    lost.setAccessible(true);
    lost.set(app, sample(lost.getGenericType()));
    print("app", app);
  }

  private static void print(String drill, Object verdict) throws ReflectiveOperationException {
    var json =
        JsonParser.parseString(verdict.getClass().getMethod("toJson").invoke(verdict).toString());
    JsonKeys.of("roster drill " + drill, json).forEach(System.out::println);
  }

  private static Object create(String name) throws ReflectiveOperationException {
    return create(Class.forName("io.roster.testkit.drill." + name));
  }

  private static Object create(Class<?> type) throws ReflectiveOperationException {
    Constructor<?> widest =
        Stream.of(type.getDeclaredConstructors())
            .max(Comparator.comparingInt(Constructor::getParameterCount))
            .orElseThrow();
    var arguments = new ArrayList<Object>();
    for (Type parameter : widest.getGenericParameterTypes()) {
      arguments.add(sample(parameter));
    }
    widest.setAccessible(true);
    return widest.newInstance(arguments.toArray());
  }

  /** A list gets one element, so that the keys of its rows appear. */
  private static Object sample(Type type) throws ReflectiveOperationException {
    var raw = (Class<?>) (type instanceof ParameterizedType it ? it.getRawType() : type);
    return switch (raw.getSimpleName()) {
      case "int", "long", "double", "Integer" -> 3;
      case "Long" -> 3L;
      case "Double" -> 3.0;
      case "boolean" -> true;
      case "String" -> "a";
      case "Path" -> Path.of("a");
      case "Duration" -> Duration.ofMinutes(1);
      case "OptionalLong" -> OptionalLong.of(3);
      case "Consumer" -> (Consumer<?>) _ -> {};
      case "Listener" ->
          Proxy.newProxyInstance(raw.getClassLoader(), new Class<?>[] {raw}, (_, _, _) -> null);
      case "Map" -> Map.of();
      case "List" -> List.of(sample(((ParameterizedType) type).getActualTypeArguments()[0]));
      default -> raw.isEnum() ? raw.getEnumConstants()[0] : create(raw);
    };
  }
}
