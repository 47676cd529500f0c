package io.roster.junit;

import static java.util.Objects.requireNonNull;

import java.io.IOException;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Instant;
import java.util.List;
import java.util.Properties;
import java.util.stream.IntStream;
import java.util.stream.Stream;
import java.util.zip.GZIPInputStream;

/**
 * A line of {@code .ci/released}, with the files that {@code .ci/record} has saved of that release.
 * Never change these files: users have such data on their disks.
 */
record Release(int number, String commit) {

  /** Oldest first. A release without files is included, so that its tests fail. */
  static Stream<Release> from(int first) throws IOException {
    List<String> commits = Files.readAllLines(Path.of("../../.ci/released"));
    return IntStream.rangeClosed(first, commits.size())
        .mapToObj(number -> new Release(number, commits.get(number - 1).substring(0, 8)));
  }

  Path file(String name) {
    return Path.of("src/test/resources/released-data", commit, name);
  }

  byte[] unpack(String name) throws IOException {
    try (var in = new GZIPInputStream(Files.newInputStream(file(name + ".gz")))) {
      return in.readAllBytes();
    }
  }

  /** The time from which the recorded timers count. */
  Instant time() throws IOException {
    return Instant.parse(fact("time"));
  }

  String fact(String key) throws IOException {
    var facts = new Properties();
    try (var in = Files.newBufferedReader(file("facts.properties"))) {
      facts.load(in);
    }
    return requireNonNull(facts.getProperty(key), key);
  }

  @Override
  public String toString() {
    return "release " + number;
  }
}
