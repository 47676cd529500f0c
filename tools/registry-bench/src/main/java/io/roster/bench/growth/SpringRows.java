package io.roster.bench.growth;

import static io.roster.bench.growth.GrowthTrial.await;
import static io.roster.bench.growth.GrowthTrial.expect;

import io.roster.core.identity.Pid;
import java.util.List;
import java.util.function.IntFunction;
import java.util.function.IntSupplier;
import java.util.stream.IntStream;
import org.springframework.boot.Banner;
import org.springframework.boot.WebApplicationType;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.boot.builder.SpringApplicationBuilder;
import org.springframework.cloud.client.discovery.DiscoveryClient;

/** Service discovery in a Spring application that is a client. */
final class SpringRows {

  @EnableAutoConfiguration
  static final class Application {}

  private SpringRows() {}

  static void addTo(GrowthTable table) {
    table.section("Spring", 300);
    table.row("instances of one service come and go", t -> discover(t, _ -> "one"));
    table.row("services come and go", t -> discover(t, i -> "service-" + i));
    table.section("Spring", 300, t -> t.register(instanceNames(t, i -> "service-" + i)));
    table.row("start, register itself, look up each service", SpringRows::startAndLookUp);
  }

  private static void startAndLookUp(GrowthTrial t) throws Exception {
    var discovery =
        start(t, "roster.cloud.port=80", "roster.cloud.host=own", "spring.application.name=own");
    await(() -> discovery.getInstances("own").size() == 1);
    for (int i = 0; i < t.size; i++) {
      expect(1, discovery.getInstances("service-" + i).size());
    }
  }

  private static List<String> instanceNames(GrowthTrial t, IntFunction<String> serviceOf) {
    return IntStream.range(0, t.size)
        .mapToObj(i -> "services/" + serviceOf.apply(i) + "/" + t.text(20) + ":" + i)
        .toList();
  }

  private static DiscoveryClient start(GrowthTrial t, String... properties) {
    var context =
        new SpringApplicationBuilder(Application.class)
            .bannerMode(Banner.Mode.OFF)
            .registerShutdownHook(false)
            .web(WebApplicationType.NONE)
            .properties(properties)
            .run(
                "--roster.cloud.enabled=true",
                "--roster.client.addresses=" + t.cluster.linkAddress());
    return t.keep(context).getBean(DiscoveryClient.class);
  }

  private static void discover(GrowthTrial t, IntFunction<String> serviceOf) throws Exception {
    DiscoveryClient discovery = start(t);
    List<String> names = instanceNames(t, serviceOf);
    IntSupplier instances =
        () ->
            discovery.getServices().stream()
                .mapToInt(it -> discovery.getInstances(it).size())
                .sum();
    expect(0, instances.getAsInt());
    t.time(
        () -> {
          List<Pid> owners = t.register(names);
          // Counting takes long, so it begins when a later name has arrived.
          Pid last = t.register(List.of("services/last")).getFirst();
          await(() -> !discovery.getInstances("last").isEmpty());
          await(() -> instances.getAsInt() == t.size + 1);
          t.kill(owners);
          t.kill(List.of(last));
          await(() -> discovery.getInstances("last").isEmpty());
          await(() -> discovery.getServices().isEmpty());
        });
  }
}
