package io.roster.junit;

import static org.junit.platform.commons.support.HierarchyTraversalMode.TOP_DOWN;

import io.roster.node.config.NodeOptions;
import io.roster.worker.RosterModule;
import java.lang.reflect.Field;
import java.util.List;
import java.util.Objects;
import java.util.Optional;
import java.util.ServiceLoader;
import java.util.stream.Stream;
import org.junit.jupiter.api.extension.AfterEachCallback;
import org.junit.jupiter.api.extension.ExtensionConfigurationException;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ExtensionContext.Namespace;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolutionException;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.platform.commons.support.AnnotationSupport;
import org.junit.platform.commons.support.ModifierSupport;
import org.junit.platform.commons.support.ReflectionSupport;

/** Starts the cluster of a test when a parameter first needs it, and stops it after the test. */
final class ClusterExtension implements ParameterResolver, AfterEachCallback {

  private static final Namespace NAMESPACE = Namespace.create(ClusterExtension.class);

  @Override
  public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
    return parameter.getParameter().getType() == TestCluster.class;
  }

  @Override
  public TestCluster resolveParameter(ParameterContext parameter, ExtensionContext context) {
    if (context.getTestMethod().isEmpty()) {
      throw new ParameterResolutionException(
          "expected TestCluster as a parameter of a test, @BeforeEach or @AfterEach method, got: "
              + parameter.getDeclaringExecutable());
    }
    var store = context.getStore(NAMESPACE);
    TestCluster cluster = store.get(TestCluster.class, TestCluster.class);
    if (cluster == null) {
      cluster = start(context);
      store.put(TestCluster.class, cluster);
    }
    return cluster;
  }

  @Override
  public void afterEach(ExtensionContext context) {
    try (var _ = context.getStore(NAMESPACE).remove(TestCluster.class, TestCluster.class)) {}
  }

  private static TestCluster start(ExtensionContext context) {
    RosterCluster annotation =
        outwards(context)
            .map(it -> AnnotationSupport.findAnnotation(it.getElement(), RosterCluster.class))
            .flatMap(Optional::stream)
            .findFirst()
            .orElseThrow();
    List<RosterModule> modules =
        annotation.modules().length == 0
            ? defaultModules(context)
            : Stream.of(annotation.modules()).flatMap(ClusterExtension::modulesOf).toList();
    return TestCluster.start(
        TestCluster.optionsOf(annotation.nodes(), annotation.quorum()).stream()
            .map(it -> withSettings(it, annotation.settings()))
            .toList(),
        TestStore.of(annotation.store()),
        modules.toArray(RosterModule[]::new));
  }

  private static NodeOptions withSettings(NodeOptions node, String[] settings) {
    NodeOptions options = node;
    for (String setting : settings) {
      String[] parts = setting.split("=", 2);
      if (parts.length < 2) {
        throw new ExtensionConfigurationException(
            "expected a setting such as shop.cart-max=3, got: " + setting);
      }
      options = options.withSetting(parts[0].strip(), parts[1].strip());
    }
    return options;
  }

  /** The contexts of the method, its class and the classes that enclose a nested test. */
  private static Stream<ExtensionContext> outwards(ExtensionContext context) {
    return Stream.iterate(context, Objects::nonNull, it -> it.getParent().orElse(null));
  }

  private static List<RosterModule> defaultModules(ExtensionContext context) {
    var inFields =
        outwards(context)
            .flatMap(it -> it.getTestClass().stream())
            .flatMap(type -> inStaticFields(type).stream())
            .distinct()
            .toList();
    return inFields.isEmpty()
        ? ServiceLoader.load(RosterModule.class).stream().map(ServiceLoader.Provider::get).toList()
        : inFields;
  }

  static Stream<RosterModule> modulesOf(Class<?> type) {
    if (RosterModule.class.isAssignableFrom(type)) {
      if (Stream.of(type.getDeclaredConstructors()).allMatch(it -> it.getParameterCount() > 0)) {
        throw new ExtensionConfigurationException(
            "expected a module with a constructor without parameters, got: %s. Put an instance in a static field, or use TestCluster.start"
                .formatted(type.getName()));
      }
      return Stream.of((RosterModule) ReflectionSupport.newInstance(type));
    }
    var inFields = inStaticFields(type);
    if (inFields.isEmpty()) {
      throw new ExtensionConfigurationException(
          "expected a RosterModule or a class with one in a static field, got: " + type.getName());
    }
    return inFields.stream();
  }

  private static List<RosterModule> inStaticFields(Class<?> type) {
    return ReflectionSupport.streamFields(type, ModifierSupport::isStatic, TOP_DOWN)
        .filter(field -> RosterModule.class.isAssignableFrom(field.getType()))
        .map(ClusterExtension::read)
        .toList();
  }

  private static RosterModule read(Field field) {
    return ReflectionSupport.tryToReadFieldValue(field, null)
        .toOptional()
        .map(RosterModule.class::cast)
        .orElseThrow(
            () ->
                new ExtensionConfigurationException(
                    "expected a module in " + field + ", got: null"));
  }
}
