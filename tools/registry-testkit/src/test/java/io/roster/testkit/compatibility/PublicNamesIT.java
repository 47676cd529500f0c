package io.roster.testkit.compatibility;

import static java.util.concurrent.TimeUnit.MINUTES;
import static java.util.stream.Collectors.toMap;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.collect.Streams;
import com.google.gson.JsonParser;
import io.roster.testkit.compatibility.IntendedBreaks.Check;
import io.roster.testkit.compatibility.bank.StoreSurvey;
import io.roster.testkit.compatibility.program.NameSurvey;
import io.roster.testkit.compatibility.service.LeaseSurvey;
import io.roster.testkit.compatibility.subscription.HttpSurvey;
import java.io.IOException;
import java.lang.classfile.constantpool.StringEntry;
import java.nio.file.FileSystems;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.NavigableSet;
import java.util.Set;
import java.util.TreeSet;
import java.util.stream.Stream;
import org.junit.jupiter.api.BeforeAll;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;

/**
 * The commands, flags, options, routes, JSON keys, metrics and Spring properties that the last
 * release documents still exist. {@code -Dnames.update} records them for a new release.
 */
@Tag("compatibility")
@Timeout(value = 15, unit = MINUTES)
class PublicNamesIT {

  private static final Path RECORDED = Path.of("src/test/resources/released-names.txt");

  @BeforeAll
  @Timeout(value = 15, unit = MINUTES)
  static void record() throws Exception {
    if (System.getProperty("names.update") != null) {
      Files.write(RECORDED, documented());
    }
  }

  /** Deleting a line of the list therefore cannot hide a break. */
  @Test
  @Tag("slow")
  void the_recorded_names_are_those_that_the_last_release_documents() throws Exception {
    assertThat(Files.readAllLines(RECORDED)).containsExactlyElementsOf(documented());
  }

  @Test
  void every_recorded_name_still_exists() throws Exception {
    List<String> recorded = Files.readAllLines(RECORDED);
    assertThat(recorded.getFirst()).as("the release; run with -Dnames.update").isEqualTo(heading());

    Set<String> current = surveyAll(Build.current());

    IntendedBreaks.listed()
        .assertExactly(
            Check.NAMES,
            recorded.stream()
                .skip(1)
                .filter(name -> !current.contains(name))
                .collect(toMap(name -> name, _ -> "removed or renamed")));
  }

  private static String heading() {
    return "# Recorded from " + Build.lastRelease().root().getFileName();
  }

  private static List<String> documented() throws Exception {
    var release = Build.lastRelease();
    var names = new DocumentedNames(Manual.of(release)).among(surveyAll(release));
    return Stream.concat(Stream.of(heading()), names.stream()).toList();
  }

  private static Set<String> surveyAll(Build build) throws Exception {
    var names = surveyWithStores(build);
    try (var lab = new Lab("cluster-names")) {
      var cluster = ClusterSurvey.start(lab, build);
      names.addAll(surveyHttp(build));
      names.addAll(surveyLeases(build));
      names.addAll(meterNames(build));
      names.addAll(cluster.finish());
    }
    return names;
  }

  /**
   * A metric that has a series only during a fault shows in no survey, but its name is in a jar.
   */
  private static List<String> meterNames(Build build) throws IOException {
    return JavaApi.of(List.of(build.jar("registry-node"))).classes().values().stream()
        .flatMap(type -> Streams.stream(type.constantPool()))
        .flatMap(
            it -> it instanceof StringEntry text ? Stream.of(text.stringValue()) : Stream.empty())
        .filter(text -> text.matches("roster(\\.\\w+)+"))
        .map(text -> "metric " + text.replace('.', '_'))
        .toList();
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
      lab.enter(Lab.Round.LAST);
      var node = lab.node(build, "b");
      node.awaitReady();
      var survey = lab.run(build, NameSurvey.class, List.of(lab.gossipAddress("b")));
      var names = new TreeSet<>(survey.awaitSuccess());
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
