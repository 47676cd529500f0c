package io.roster.architecture;

import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.fields;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.GeneralCodingRules.ACCESS_STANDARD_STREAMS;
import static com.tngtech.archunit.library.GeneralCodingRules.USE_JAVA_UTIL_LOGGING;
import static org.assertj.core.api.Assertions.assertThat;

import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.io.File;
import java.net.Socket;
import java.nio.channels.DatagramChannel;
import java.nio.file.CopyOption;
import java.nio.file.Files;
import java.nio.file.Path;
import java.time.Clock;
import java.time.Instant;
import java.util.Random;
import java.util.concurrent.Executor;
import java.util.concurrent.ThreadLocalRandom;
import java.util.stream.Collectors;
import org.jspecify.annotations.NullMarked;

/** Conventions that the compiler does not check. */
@ArchTag("full")
@AnalyzeClasses(packages = "io.roster", importOptions = DoNotIncludeTests.class)
class HouseRulesTest {

  /** It would hide java.lang.Process. */
  @ArchTest
  static final ArchRule nothing_is_named_process = noClasses().should().haveSimpleName("Process");

  /** These suffixes carry no information. */
  @ArchTest
  static final ArchRule names_say_what_a_class_does =
      noClasses().should().haveNameMatching(".*(Manager|Helper|Utils?|Impl)$");

  /** The application that embeds a node decides what is logged, and where. */
  @ArchTest
  static final ArchRule libraries_log_through_slf4j_alone =
      noClasses()
          .that()
          .resideInAnyPackage("io.roster.core..", "io.roster.net..", "io.roster.node..")
          .and()
          .resideOutsideOfPackage("io.roster.node.cli..")
          .should(ACCESS_STANDARD_STREAMS)
          .orShould(USE_JAVA_UTIL_LOGGING);

  /** A rename that is not synced can be undone by a power failure, or leave an empty file. */
  @ArchTest
  static final ArchRule files_are_renamed_only_by_code_that_syncs_them =
      noClasses()
          .that()
          .haveNameNotMatching(".*\\.(PrivateFiles|DiskFolder)")
          .should()
          .callMethod(Files.class, "move", Path.class, Path.class, CopyOption[].class)
          .orShould()
          .callMethod(File.class, "renameTo", File.class);

  /** Several nodes must be able to run in one JVM. */
  @ArchTest
  static final ArchRule no_static_field_changes =
      fields()
          .that()
          .areStatic()
          .and()
          .areDeclaredInClassesThat()
          .resideOutsideOfPackage("io.roster.proto..")
          .should()
          .beFinal();

  /** Protocols get time and randomness as arguments, so that a seed replays a whole cluster. */
  @ArchTest
  static final ArchRule decisions_read_no_clock_and_start_nothing =
      noClasses()
          .that()
          .resideInAnyPackage(
              "io.roster.net.membership",
              "io.roster.net.membership.internal.swim",
              "io.roster.net.transport.internal.link",
              "io.roster.node.fleet.internal.mail",
              "io.roster.node.fleet.internal.protocol",
              "io.roster.node.fleet.internal.shard",
              "io.roster.node.fleet.internal.side",
              "io.roster.node.fleet.internal.store",
              "io.roster.node.leases.internal.message",
              "io.roster.node.leases.internal.protocol",
              "io.roster.node.log.internal.message",
              "io.roster.node.log.internal.protocol",
              "io.roster.node.raftregistry.internal.state",
              "io.roster.node.names.claim",
              "io.roster.node.names.internal",
              "io.roster.node.names.internal.conflict",
              "io.roster.node.names.internal.table",
              "io.roster.node.quorum.internal.protocol")
          .should()
          .callMethod(System.class, "nanoTime")
          .orShould()
          .callMethod(System.class, "currentTimeMillis")
          .orShould()
          .dependOnClassesThat()
          .belongToAnyOf(
              Thread.class,
              Executor.class,
              Random.class,
              ThreadLocalRandom.class,
              Clock.class,
              Socket.class,
              DatagramChannel.class)
          .orShould()
          .callMethod(Instant.class, "now");

  @ArchTest
  static void every_package_is_null_marked(JavaClasses classes) {
    var unmarked =
        classes.stream()
            .map(type -> type.getPackage())
            .filter(it -> !it.getName().startsWith("io.roster.proto"))
            .filter(
                it ->
                    it.tryGetPackageInfo()
                        .filter(info -> info.isAnnotatedWith(NullMarked.class))
                        .isEmpty())
            .map(it -> it.getName())
            .collect(Collectors.toSet());

    assertThat(unmarked).isEmpty();
  }

  @ArchTest
  static void file_names_are_unique(JavaClasses classes) {
    var files =
        classes.stream()
            .filter(JavaClass::isTopLevelClass)
            .filter(type -> !type.getName().startsWith("io.roster.proto"))
            .toList();

    assertThat(files)
        .map(JavaClass::getSimpleName)
        .filteredOn(name -> !name.equals("package-info"))
        .doesNotHaveDuplicates();
  }

  private HouseRulesTest() {}
}
