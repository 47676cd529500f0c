package io.roster.testkit.compatibility;

import static japicmp.model.JApiCompatibilityChangeType.METHOD_ABSTRACT_ADDED_IN_IMPLEMENTED_INTERFACE;
import static japicmp.model.JApiCompatibilityChangeType.METHOD_ABSTRACT_NOW_DEFAULT;
import static japicmp.model.JApiCompatibilityChangeType.METHOD_ADDED_TO_INTERFACE;

import japicmp.cmp.JApiCmpArchive;
import japicmp.cmp.JarArchiveComparator;
import japicmp.cmp.JarArchiveComparatorOptions;
import japicmp.cmp.JarArchiveComparatorOptions.ClassPathMode;
import japicmp.model.AccessModifier;
import japicmp.model.JApiClass;
import japicmp.model.JApiCompatibility;
import japicmp.model.JApiCompatibilityChange;
import japicmp.model.JApiConstructor;
import japicmp.model.JApiMethod;
import java.io.IOException;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.reflect.AccessFlag;
import java.lang.reflect.Modifier;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.jar.JarFile;
import java.util.regex.Pattern;
import java.util.stream.Stream;

/**
 * Finds the changes between two versions of a jar that break a user's source or class files.
 *
 * <p>japicmp compares types and members. It does not know that an exhaustive switch or a record
 * pattern depends on the <em>shape</em> of a type, so this class compares that.
 */
final class ApiBreaks {

  private static final Pattern NOT_API = Pattern.compile("\\.(internal|wire)\\.");

  /**
   * For each new protobuf field, protoc adds methods to an interface and may add an enum constant.
   */
  private static final String GENERATED = "io.roster.proto.";

  /** Libraries that published types extend, but that are not on the class path of a node. */
  private static final Pattern OPTIONAL_LIBRARIES =
      Pattern.compile("(io\\.opentelemetry|org\\.junit|org\\.springframework)\\..*");

  /** A jar, and the class path with its supertypes. */
  record Version(Path jar, List<String> classPath) {}

  private ApiBreaks() {}

  /** Returns one line for each break. It starts with the name of the type. */
  static List<String> between(Version before, Version after) throws IOException {
    var oldClasses = classes(before.jar());
    var newClasses = classes(after.jar());
    var breaks = new ArrayList<String>();
    for (var type : compare(before, after)) {
      var name = type.getFullyQualifiedName();
      if (!isApi(name, oldClasses)) {
        continue;
      }
      breaks.addAll(incompatibleChanges(type));
      var oldClass = oldClasses.get(name);
      var newClass = newClasses.get(name);
      if (oldClass == null || newClass == null || name.startsWith(GENERATED)) {
        continue;
      }
      breaks.addAll(inheritedAbstractMethods(type));
      if (!shape(oldClass).equals(shape(newClass))) {
        breaks.add("%s: had %s, has %s".formatted(name, shape(oldClass), shape(newClass)));
      }
    }
    return breaks;
  }

  private static List<JApiClass> compare(Version before, Version after) {
    var options = new JarArchiveComparatorOptions();
    options.setAccessModifier(AccessModifier.PROTECTED);
    options.setNoAnnotations(true);
    options.setClassPathMode(ClassPathMode.TWO_SEPARATE_CLASSPATHS);
    options.setOldClassPath(withJar(before));
    options.setNewClassPath(withJar(after));
    options
        .getIgnoreMissingClasses()
        .setIgnoreMissingClassRegularExpression(List.of(OPTIONAL_LIBRARIES));
    return new JarArchiveComparator(options)
        .compare(
            new JApiCmpArchive(before.jar().toFile(), "old"),
            new JApiCmpArchive(after.jar().toFile(), "new"));
  }

  private static List<String> withJar(Version version) {
    return Stream.concat(Stream.of(version.jar().toString()), version.classPath().stream())
        .toList();
  }

  private static Map<String, ClassModel> classes(Path jar) throws IOException {
    var classes = new HashMap<String, ClassModel>();
    try (var file = new JarFile(jar.toFile())) {
      for (var entry : Collections.list(file.entries())) {
        if (entry.getName().endsWith(".class")) {
          var model = ClassFile.of().parse(file.getInputStream(entry).readAllBytes());
          classes.put(model.thisClass().asInternalName().replace('/', '.'), model);
        }
      }
    }
    return classes;
  }

  /** A nested type is visible only if the types around it are. */
  private static boolean isApi(String name, Map<String, ClassModel> classes) {
    var model = classes.get(name);
    int nested = name.lastIndexOf('$');
    return model != null
        && model.flags().has(AccessFlag.PUBLIC)
        && !NOT_API.matcher(name).find()
        && (nested < 0 || isApi(name.substring(0, nested), classes));
  }

  private static List<String> incompatibleChanges(JApiClass type) {
    var name = type.getFullyQualifiedName();
    var parts = new ArrayList<Map.Entry<String, JApiCompatibility>>();
    parts.add(Map.entry("", type));
    parts.add(Map.entry(" superclass", type.getSuperclass()));
    type.getInterfaces().forEach(it -> parts.add(Map.entry(" " + it.getFullyQualifiedName(), it)));
    for (var constructor : type.getConstructors()) {
      if (wasHidden(constructor)) {
        continue;
      }
      parts.add(Map.entry(" constructor", constructor));
      constructor.getParameters().forEach(it -> parts.add(Map.entry(" constructor", it)));
    }
    for (var method : type.getMethods()) {
      if (isNewElementWithDefault(method)) {
        continue;
      }
      var label = " " + method.getName() + "()";
      parts.add(Map.entry(label, method));
      parts.add(Map.entry(label, method.getReturnType()));
      method.getParameters().forEach(it -> parts.add(Map.entry(label, it)));
    }
    type.getFields().forEach(it -> parts.add(Map.entry(" " + it.getName(), it)));

    var changes = new ArrayList<String>();
    for (var part : parts) {
      for (var change : part.getValue().getCompatibilityChanges()) {
        if (isBreak(name, change)) {
          changes.add(name + ":" + part.getKey() + " " + change.getType());
        }
      }
    }
    return changes;
  }

  /** japicmp can report the removal of a constructor that no program could call. */
  private static boolean wasHidden(JApiConstructor constructor) {
    return constructor
        .getOldConstructor()
        .filter(old -> (old.getModifiers() & (Modifier.PUBLIC | Modifier.PROTECTED)) == 0)
        .isPresent();
  }

  /** japicmp takes it for an abstract method, although every use of its annotation stays valid. */
  private static boolean isNewElementWithDefault(JApiMethod method) {
    return method.getOldMethod().isEmpty()
        && method.getNewMethod().orElseThrow().getMethodInfo2().getAttribute("AnnotationDefault")
            != null;
  }

  private static boolean isBreak(String type, JApiCompatibilityChange change) {
    var kind = change.getType();
    if (kind == METHOD_ADDED_TO_INTERFACE
        || kind == METHOD_ABSTRACT_ADDED_IN_IMPLEMENTED_INTERFACE) {
      return !type.startsWith(GENERATED);
    }
    // An implementation overrides the new default, as it overrode the abstract method.
    return kind != METHOD_ABSTRACT_NOW_DEFAULT
        && !(change.isBinaryCompatible() && change.isSourceCompatible());
  }

  /** japicmp misses those that an interface inherits from a new superinterface. */
  private static List<String> inheritedAbstractMethods(JApiClass type) {
    var after = type.getNewClass().orElseThrow();
    if (!after.isInterface()) {
      return List.of();
    }
    var known = List.of(type.getOldClass().orElseThrow().getMethods());
    return Stream.of(after.getMethods())
        .filter(method -> Modifier.isAbstract(method.getModifiers()) && !known.contains(method))
        .filter(method -> !method.getDeclaringClass().equals(after))
        .map(
            method ->
                type.getFullyQualifiedName() + ": inherits the abstract " + method.getName() + "()")
        .toList();
  }

  /** The variants of a sealed type, the components of a record or the constants of an enum. */
  private static List<String> shape(ClassModel model) {
    if (model.flags().has(AccessFlag.ENUM)) {
      return model.fields().stream()
          .filter(field -> field.flags().has(AccessFlag.ENUM))
          .map(field -> "constant " + field.fieldName().stringValue())
          .toList();
    }
    var variants =
        model.findAttribute(Attributes.permittedSubclasses()).stream()
            .flatMap(it -> it.permittedSubclasses().stream())
            .map(variant -> "variant " + variant.asSymbol().displayName())
            .sorted();
    var components =
        model.findAttribute(Attributes.record()).stream()
            .flatMap(it -> it.components().stream())
            .map(component -> "component " + component.name().stringValue());
    return Stream.concat(variants, components).toList();
  }
}
