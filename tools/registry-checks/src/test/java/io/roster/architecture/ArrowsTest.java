package io.roster.architecture;

import static com.tngtech.archunit.base.DescribedPredicate.not;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAPackage;
import static com.tngtech.archunit.core.domain.JavaClass.Predicates.resideInAnyPackage;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.classes;
import static com.tngtech.archunit.lang.syntax.ArchRuleDefinition.noClasses;
import static com.tngtech.archunit.library.dependencies.SlicesRuleDefinition.slices;
import static org.assertj.core.api.Assertions.assertThat;

import com.google.common.io.Resources;
import com.tngtech.archunit.core.domain.Dependency;
import com.tngtech.archunit.core.domain.JavaClass;
import com.tngtech.archunit.core.domain.JavaClasses;
import com.tngtech.archunit.core.domain.JavaModifier;
import com.tngtech.archunit.core.importer.ImportOption.DoNotIncludeTests;
import com.tngtech.archunit.junit.AnalyzeClasses;
import com.tngtech.archunit.junit.ArchTag;
import com.tngtech.archunit.junit.ArchTest;
import com.tngtech.archunit.lang.ArchRule;
import java.io.IOException;
import java.lang.classfile.ClassFile;
import java.lang.classfile.constantpool.InvokeDynamicEntry;
import java.lang.classfile.constantpool.MethodHandleEntry;
import java.lang.classfile.constantpool.MethodTypeEntry;
import java.lang.classfile.constantpool.PoolEntry;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Set;
import java.util.regex.Pattern;
import java.util.stream.Collectors;

/**
 * Checks the dependencies in {@code docs/ARCHITECTURE.md} against the compiled code of all modules.
 */
@ArchTag("full")
@AnalyzeClasses(packages = "io.roster", importOptions = DoNotIncludeTests.class)
class ArrowsTest {

  private static final String NODE = "io.roster.node";
  private static final int FILES_MAX = 25;

  @ArchTest
  static final ArchRule the_core_needs_nothing_but_the_jdk_and_a_logging_api =
      classes()
          .that()
          .resideInAPackage("io.roster.core..")
          .should()
          .onlyDependOnClassesThat()
          .resideInAnyPackage(
              "io.roster.core..", "java..", "javax..", "jdk..", "org.slf4j..", "org.jspecify..");

  @ArchTest
  static final ArchRule net_knows_nothing_above_it =
      noClasses()
          .that()
          .resideInAPackage("io.roster.net..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              "io.roster.node..", "io.roster.testkit..", "io.roster.demo..", "io.roster.bench..");

  @ArchTest
  static final ArchRule node_knows_nothing_of_what_is_built_with_it =
      noClasses()
          .that()
          .resideInAPackage("io.roster.node..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("io.roster.testkit..", "io.roster.demo..", "io.roster.bench..");

  @ArchTest
  static final ArchRule the_testkit_knows_nothing_of_the_demo =
      noClasses()
          .that()
          .resideInAPackage("io.roster.testkit..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("io.roster.demo..", "io.roster.bench..");

  /** The training run halts the JVM right after its line. */
  @ArchTest
  static final ArchRule nodes_and_clients_log_through_the_queue =
      noClasses()
          .that()
          .resideInAnyPackage(
              "io.roster.core..",
              "io.roster.net..",
              "io.roster.node..",
              "io.roster.sql..",
              "io.roster.spring..")
          .and()
          .haveNameNotMatching(".*\\.(Loggers|Training)")
          .should()
          .dependOnClassesThat()
          .haveFullyQualifiedName("org.slf4j.LoggerFactory");

  @ArchTest
  static final ArchRule only_net_imports_netty =
      noClasses()
          .that()
          .resideOutsideOfPackage("io.roster.net..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("io.netty..");

  @ArchTest
  static final ArchRule only_its_adapter_imports_hazelcast =
      noClasses()
          .that()
          .resideOutsideOfPackage("io.roster.node.hazelcast..")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("com.hazelcast..");

  @ArchTest
  static final ArchRule among_the_libraries_only_sql_imports_drivers_and_the_pool =
      noClasses()
          .that()
          .resideOutsideOfPackages("io.roster.sql..", "io.roster.testkit..", "io.roster.bench..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("org.postgresql..", "org.sqlite..", "com.zaxxer..");

  /** The memory store keeps and replicates its commands and facts as they are on the wire. */
  @ArchTest
  static final ArchRule generated_frames_stay_in_packages_named_wire =
      noClasses()
          .that(not(resideInAnyPackage("io.roster.proto..", "..wire", "..fleet.internal.memory")))
          .and()
          .haveNameNotMatching(".*\\.workers\\.(CopyOperations|HazelcastPartitions)(\\$.*)?")
          .should()
          .dependOnClassesThat()
          .resideInAPackage("io.roster.proto..");

  @ArchTest
  static final ArchRule the_client_is_no_member =
      noClasses()
          .that()
          .resideInAPackage("io.roster.net.client..")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage("io.roster.net.membership..", "io.roster.net.internal.entry..");

  /**
   * In three packages, both the entry point and the types that its parts use are released, so they
   * cannot be separated: {@code Main} and {@code RosterCommand}, for example.
   */
  @ArchTest
  static final ArchRule packages_have_no_cycles =
      slices()
          .matching("io.roster.(**)")
          .should()
          .beFreeOfCycles()
          .ignoreDependency(
              resideInAPackage(NODE + ".admin.internal.."), resideInAPackage(NODE + ".admin"))
          .ignoreDependency(
              resideInAPackage(NODE + ".cli.internal.."), resideInAPackage(NODE + ".cli"))
          .ignoreDependency(
              resideInAPackage("..net.codec.internal.."), resideInAPackage("..net.codec"));

  @ArchTest
  static void no_package_is_a_flat_list(JavaClasses classes) {
    var sizes =
        classes.stream()
            .filter(type -> type.isTopLevelClass() && !type.getName().endsWith("package-info"))
            .filter(type -> !type.getName().startsWith("io.roster.proto"))
            .collect(Collectors.groupingBy(JavaClass::getPackageName, Collectors.counting()));

    assertThat(sizes)
        .allSatisfy((name, size) -> assertThat(size).as(name).isLessThanOrEqualTo(FILES_MAX));
  }

  /**
   * The compiler accepts a switch or a lambda over a value whose type the class cannot access. It
   * then fails with an {@link IllegalAccessError}, but only when it runs.
   */
  @ArchTest
  static void dynamic_calls_name_only_accessible_types(JavaClasses classes) throws IOException {
    var inaccessible = new ArrayList<String>();
    for (JavaClass user : classes) {
      Pattern.compile("L(io/roster/[^;]+);")
          .matcher(dynamicSignatures(user))
          .results()
          .map(found -> found.group(1).replace('/', '.'))
          .filter(classes::contain)
          .map(classes::get)
          .filter(type -> !type.getPackageName().equals(user.getPackageName()))
          .filter(
              type ->
                  Collections.disjoint(
                      type.getModifiers(), Set.of(JavaModifier.PUBLIC, JavaModifier.PROTECTED)))
          .forEach(type -> inaccessible.add(user.getName() + " uses " + type.getName()));
    }
    assertThat(inaccessible).isEmpty();
  }

  private static String dynamicSignatures(JavaClass type) throws IOException {
    byte[] bytes = Resources.toByteArray(type.getSource().orElseThrow().getUri().toURL());
    var signatures = new StringBuilder();
    for (PoolEntry entry : ClassFile.of().parse(bytes).constantPool()) {
      switch (entry) {
        case InvokeDynamicEntry call -> signatures.append(call.type().stringValue());
        case MethodTypeEntry method -> signatures.append(method.descriptor().stringValue());
        case MethodHandleEntry handle -> signatures.append(handle.reference().type().stringValue());
        default -> {}
      }
    }
    return signatures.toString();
  }

  /** The registry ends with the leases. The empty name is the package of {@code RosterNode}. */
  private static final List<String> TOPICS =
      List.of(
          "common",
          "health",
          "quorum",
          "log",
          "names",
          "config",
          "cluster",
          "groups",
          "locks",
          "toolbox",
          "leases",
          "raftregistry",
          "fleet",
          "hazelcast",
          "http",
          "internal",
          "admin",
          "",
          "cli");

  @ArchTest
  static void a_topic_of_the_node_imports_only_those_before_it(JavaClasses classes) {
    var backwards =
        classes.that(resideInAPackage(NODE + "..")).stream()
            .flatMap(type -> type.getDirectDependenciesFromSelf().stream())
            .filter(arrow -> arrow.getTargetClass().getPackageName().startsWith(NODE))
            .filter(arrow -> rank(arrow.getTargetClass()) > rank(arrow.getOriginClass()))
            .map(Dependency::getDescription);

    assertThat(backwards).isEmpty();
  }

  private static int rank(JavaClass type) {
    String topic = type.getPackageName().replaceFirst(NODE + "\\.?(\\w*).*", "$1");
    assertThat(TOPICS).contains(topic);
    return TOPICS.indexOf(topic);
  }

  @ArchTest
  static final ArchRule the_hazelcast_member_and_the_name_store_know_no_workers =
      noClasses()
          .that()
          .resideInAnyPackage(
              "..hazelcast.internal", "..hazelcast.internal.names", "..hazelcast.port")
          .should()
          .dependOnClassesThat()
          .resideInAnyPackage(
              NODE + ".fleet..", "io.roster.worker..", "..hazelcast.internal.workers");

  @ArchTest
  static final ArchRule only_the_handover_knows_both_name_engines =
      noClasses()
          .that()
          .resideInAPackage(NODE + ".raftregistry..")
          .and()
          .resideOutsideOfPackage("..handover")
          .should()
          .dependOnClassesThat()
          .haveNameMatching(".*\\.(TableEngine|NameTable|NameStore)");

  private static final Set<String> API = Set.of("identity", "time", "signal", "naming", "process");

  /** Inside the core: each package, and what it may import of the others. */
  private static final Map<String, Set<String>> CORE =
      Map.ofEntries(
          Map.entry("identity", Set.of()),
          Map.entry("time", Set.of()),
          Map.entry("signal", Set.of("identity")),
          Map.entry("naming", Set.of("identity")),
          Map.entry("process", API),
          Map.entry("internal.collection", Set.of("identity", "time")),
          Map.entry("internal.patience", Set.of()),
          Map.entry("internal.log", Set.of("internal.patience")),
          Map.entry("internal.jdk", Set.of("internal.log")),
          Map.entry("internal.carrier", Set.of("time", "internal.jdk", "internal.log")),
          Map.entry("internal.pace", Set.of("time")),
          Map.entry("internal.budget", apiAnd("internal.log", "internal.pace")),
          Map.entry("internal.report", apiAnd("internal.log")),
          Map.entry(
              "internal.holder", Set.of("identity", "time", "internal.log", "internal.report")),
          Map.entry("internal.hook", apiAnd("internal.budget")),
          Map.entry(
              "internal.scheduler",
              Set.of("identity", "time", "process", "internal.carrier", "internal.jdk")),
          Map.entry(
              "internal.process",
              apiAnd(
                  "internal.budget",
                  "internal.collection",
                  "internal.report",
                  "internal.log",
                  "internal.holder",
                  "internal.hook",
                  "internal.carrier",
                  "internal.scheduler")),
          Map.entry(
              "internal.supervisor",
              apiAnd(
                  "internal.hook",
                  "internal.log",
                  "internal.named",
                  "internal.process",
                  "internal.report")),
          Map.entry(
              "internal.named", apiAnd("internal.hook", "internal.process", "internal.scheduler")),
          Map.entry("server", apiAnd("internal.hook", "internal.named", "internal.process")),
          Map.entry(
              "supervisor",
              apiAnd(
                  "internal.hook",
                  "internal.pace",
                  "internal.process",
                  "internal.supervisor",
                  "server")),
          Map.entry("task", apiAnd("internal.hook", "internal.process", "server", "supervisor")),
          Map.entry(
              "partition",
              Set.of("identity", "signal", "naming", "process", "server", "supervisor")),
          Map.entry("machine", apiAnd("server", "supervisor")),
          Map.entry(
              "registry",
              apiAnd(
                  "internal.collection", "internal.hook", "internal.process", "internal.carrier")));

  private static Set<String> apiAnd(String... others) {
    return union(API, others);
  }

  @ArchTest
  static void packages_of_the_core_import_what_lies_below_them(JavaClasses classes) {
    checkTable(classes, "io.roster.core", CORE);
  }

  private static final String FLEET = "io.roster.node.fleet.internal";

  private static final Set<String> LOGIC =
      Set.of("store", "mail", "codec", "side", "activation", "shard", "protocol");

  /** Inside the workers' engine. No row has the top package, which assembles the others. */
  private static final Map<String, Set<String>> ENGINE =
      Map.ofEntries(
          Map.entry("store", Set.of()),
          Map.entry("protocol", Set.of()),
          Map.entry("mail", Set.of("store")),
          Map.entry("codec", Set.of("store")),
          Map.entry("activation", Set.of("store", "mail", "codec")),
          Map.entry("side", Set.of("store", "activation")),
          Map.entry("shard", Set.of("store", "side", "activation")),
          Map.entry("wire", Set.of("store", "side", "activation", "shard", "protocol")),
          Map.entry("memory", Set.of("store", "side", "shard", "wire")),
          Map.entry("host", logicAnd("wire")),
          Map.entry("host.report", logicAnd("host")),
          Map.entry("host.storage", logicAnd("host", "memory")),
          Map.entry("host.limit", logicAnd("host", "host.storage")),
          Map.entry("host.routing", hostAnd()),
          Map.entry("host.delivery", hostAnd("host.routing")),
          Map.entry("host.process", hostAnd("host.routing")),
          Map.entry("host.job", hostAnd("host.routing", "host.process")),
          Map.entry("host.cluster", hostAnd("host.routing", "host.job", "wire")),
          Map.entry("query", hostAnd("host.routing", "host.delivery", "host.job")),
          Map.entry("export.wire", Set.of("store")),
          Map.entry("export", hostAnd("query", "export.wire")));

  private static Set<String> logicAnd(String... others) {
    return union(LOGIC, others);
  }

  private static Set<String> hostAnd(String... others) {
    return union(logicAnd("host", "host.report", "host.storage", "host.limit"), others);
  }

  @ArchTest
  static void packages_of_the_engine_import_what_lies_below_them(JavaClasses classes) {
    checkTable(classes, FLEET, ENGINE);
  }

  @ArchTest
  static final ArchRule only_the_assembly_knows_the_kind_of_side =
      noClasses()
          .that()
          .resideOutsideOfPackages(FLEET, FLEET + ".side")
          .should()
          .dependOnClassesThat()
          .haveNameMatching(".*\\.(Database|Memory|Quorum)Side");

  /** Each package below {@code root} has a row, and uses only those that the row lists. */
  private static void checkTable(JavaClasses classes, String root, Map<String, Set<String>> table) {
    var forbidden = new ArrayList<String>();
    for (JavaClass type : classes.that(resideInAPackage(root + ".*.."))) {
      String from = below(root, type);
      assertThat(table).as("the table of %s", root).containsKey(from);
      Set<String> allowed = union(table.getOrDefault(from, Set.of()), from);
      type.getDirectDependenciesFromSelf().stream()
          .filter(arrow -> arrow.getTargetClass().getPackageName().startsWith(root))
          .filter(arrow -> !allowed.contains(below(root, arrow.getTargetClass())))
          .map(Dependency::getDescription)
          .forEach(forbidden::add);
    }
    assertThat(forbidden).isEmpty();
  }

  private static String below(String root, JavaClass type) {
    return type.getPackageName().replace(root + ".", "");
  }

  private static Set<String> union(Set<String> some, String... others) {
    var all = new HashSet<>(some);
    all.addAll(Set.of(others));
    return all;
  }

  private ArrowsTest() {}
}
