package io.roster.net.internal;

import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.net.URL;
import java.util.Arrays;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.Properties;
import java.util.jar.Manifest;
import java.util.regex.Pattern;

/**
 * A library whose version an application's parent POM may replace. With a wrong version, a node or
 * client would fail later and on another thread, so they check it before they start.
 *
 * @param artifact {@code groupId:artifactId}
 * @param className a class that every version has; it is not loaded
 * @param minimum the oldest version that works
 * @param current the version that Roster is built with
 * @param property the property of Spring Boot's BOM that selects the version
 */
public record Library(
    String artifact, String className, String minimum, String current, String property) {

  /** The libraries of clients and nodes. */
  public static final List<Library> NETWORK =
      List.of(
          new Library(
              "io.netty:netty-transport",
              "io.netty.channel.Channel",
              "4.2.10",
              "4.2.22.Final",
              "netty.version"),
          new Library(
              "com.google.protobuf:protobuf-java",
              "com.google.protobuf.Message",
              "4.33.2",
              "4.36.2",
              "protobuf-java.version"));

  private static final Pattern NUMBER = Pattern.compile("\\d{1,9}");

  /**
   * Checks the versions on Roster's class path. A library without version information passes.
   *
   * @throws IllegalStateException naming every library that is too old, and the remedy
   */
  public static void require(List<Library> libraries) {
    require(libraries, Library.class.getClassLoader());
  }

  static void require(List<Library> libraries, ClassLoader loader) {
    var problems = libraries.stream().flatMap(library -> library.problem(loader).stream()).toList();
    if (!problems.isEmpty()) {
      throw new IllegalStateException(
          "a parent POM or BOM, such as Spring Boot's, selects libraries that are too old:\n  "
              + String.join("\n  ", problems));
    }
  }

  /** Describes a version that is too old, and the remedy. */
  public Optional<String> problem(ClassLoader loader) {
    return version(loader)
        .filter(found -> Arrays.compare(numbers(found), numbers(minimum)) < 0)
        .map(
            found ->
                "%s: expected %s or newer, got: %s. Set the property <%s>%s</%4$s>"
                    .formatted(artifact, minimum, found, property, current));
  }

  private static int[] numbers(String version) {
    return NUMBER.matcher(version).results().mapToInt(n -> Integer.parseInt(n.group())).toArray();
  }

  /** Reads only the jar that has the class: other jars may describe a relocated copy. */
  public Optional<String> version(ClassLoader loader) {
    String file = className.replace('.', '/') + ".class";
    URL type = loader.getResource(file);
    if (type == null) {
      return Optional.empty();
    }
    String jar = type.toString().replace(file, "");
    try {
      var version = fromMaven(loader, jar);
      return version.isPresent() ? version : fromManifest(loader, jar);
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the version of " + artifact, e);
    }
  }

  /** This file is also present in a jar that merges many libraries. */
  private Optional<String> fromMaven(ClassLoader loader, String jar) throws IOException {
    var properties = new Properties();
    try (var in =
        open(loader, jar, "META-INF/maven/" + artifact.replace(':', '/') + "/pom.properties")) {
      properties.load(in);
    }
    return Optional.ofNullable(properties.getProperty("version"));
  }

  private Optional<String> fromManifest(ClassLoader loader, String jar) throws IOException {
    try (var in = open(loader, jar, "META-INF/MANIFEST.MF")) {
      var manifest = new Manifest(in).getMainAttributes();
      return artifact.startsWith(manifest.getValue("Bundle-SymbolicName") + ":")
          ? Optional.ofNullable(manifest.getValue("Bundle-Version"))
          : Optional.empty();
    }
  }

  private static InputStream open(ClassLoader loader, String jar, String file) throws IOException {
    for (URL url : Collections.list(loader.getResources(file))) {
      if (url.toString().startsWith(jar)) {
        return url.openStream();
      }
    }
    return InputStream.nullInputStream();
  }
}
