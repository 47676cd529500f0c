package io.roster.testkit.compatibility;

import static java.util.concurrent.TimeUnit.MINUTES;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.gson.JsonParser;
import io.roster.testkit.compatibility.bank.StoreSurvey;
import io.roster.testkit.compatibility.program.DrillSurvey;
import io.roster.testkit.compatibility.program.JsonKeys;
import io.roster.testkit.compatibility.program.NameSurvey;
import io.roster.testkit.compatibility.service.LeaseSurvey;
import io.roster.testkit.compatibility.subscription.HttpSurvey;
import java.io.IOException;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableSet;
import java.util.TreeSet;
import org.junit.jupiter.api.MethodOrderer;
import org.junit.jupiter.api.Order;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.TestMethodOrder;
import org.junit.jupiter.api.Timeout;

/** Commands, flags, routes, JSON keys, option keys and metrics may be added, but not removed. */
@Tag("compatibility")
@Timeout(value = 15, unit = MINUTES)
@TestMethodOrder(MethodOrderer.OrderAnnotation.class)
class PublicNamesIT {

  private static final Path RECORDED = Path.of("src/test/resources/released-names.txt");

  /** Deleting a line of the list therefore cannot hide a break. */
  @Test
  @Order(1)
  @Tag("slow")
  void the_recorded_names_are_those_of_the_releases() throws Exception {
    var released = survey(Build.firstRelease());
    for (var release : Build.releasesWithStores()) {
      // Which further keys the page gets depends on the traffic of the last seconds.
      surveyWithStores(release).stream()
          .filter(name -> !name.startsWith("json GET /picture "))
          .forEach(released::add);
    }
    for (var release : Build.releasesWithLeases()) {
      released.addAll(surveyHttp(release));
    }
    for (var release : Build.releasesWithElections()) {
      released.addAll(surveyLeases(release));
    }
    for (var release : Build.releasesWithClusterFaults()) {
      try (var lab = new Lab("tool-names")) {
        released.addAll(ClusterSurvey.start(lab, release).finish());
        released.addAll(lab.run(release, DrillSurvey.class, List.of()).awaitSuccess());
      }
    }
    if (System.getProperty("names.update") != null) {
      Files.write(RECORDED, released);
    }

    assertThat(Files.readAllLines(RECORDED)).containsExactlyElementsOf(released);
  }

  @Test
  @Order(2)
  void every_recorded_name_still_exists() throws Exception {
    var missing = new TreeSet<>(Files.readAllLines(RECORDED));

    missing.removeAll(surveyWithStores(Build.current()));
    try (var lab = new Lab("tool-names")) {
      var cluster = ClusterSurvey.start(lab, Build.current());
      missing.removeAll(surveyHttp(Build.current()));
      missing.removeAll(surveyLeases(Build.current()));
      lab.run(Build.current(), DrillSurvey.class, List.of())
          .awaitSuccess()
          .forEach(missing::remove);
      missing.removeAll(cluster.finish());
    }

    assertThat(missing).as("names that were removed or renamed").isEmpty();
  }

  private static NavigableSet<String> surveyWithStores(Build build)
      throws IOException, InterruptedException {
    var names = survey(build);
    try (var lab = Lab.withBank("store-names")) {
      names.addAll(lab.run(build, StoreSurvey.class, List.of()).awaitSuccess());
    }
    return names;
  }

  private static NavigableSet<String> surveyHttp(Build build)
      throws IOException, InterruptedException {
    try (var lab = Lab.withCustomers("http-names")) {
      return new TreeSet<>(lab.run(build, HttpSurvey.class, List.of()).awaitSuccess());
    }
  }

  private static NavigableSet<String> surveyLeases(Build build)
      throws IOException, InterruptedException {
    try (var lab = Lab.withServices("lease-names")) {
      return new TreeSet<>(lab.run(build, LeaseSurvey.class, List.of()).awaitSuccess());
    }
  }

  private static NavigableSet<String> survey(Build build) throws IOException, InterruptedException {
    try (var lab = new Lab("names")) {
      var node = lab.node(build, "b");
      node.awaitReady();
      var survey = lab.run(build, NameSurvey.class, List.of(lab.gossipAddress("b")));
      var names = new TreeSet<>(survey.awaitSuccess());
      for (var line : node.jvm().stop()) {
        var json = JsonParser.parseString(line).getAsJsonObject();
        names.addAll(JsonKeys.of("roster node " + json.get("event").getAsString(), json));
      }
      names.addAll(springProperties(build));
      return names;
    }
  }

  private static List<String> springProperties(Build build) throws IOException {
    try (var jar = FileSystems.newFileSystem(build.jar("registry-spring-boot-starter"))) {
      var metadata = Files.readString(jar.getPath("META-INF/spring-configuration-metadata.json"));
      return JsonParser.parseString(metadata)
          .getAsJsonObject()
          .getAsJsonArray("properties")
          .asList()
          .stream()
          .map(property -> "spring " + property.getAsJsonObject().get("name").getAsString())
          .toList();
    }
  }
}
