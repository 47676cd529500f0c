package io.roster.testkit.compatibility;

import static java.util.Objects.requireNonNull;
import static java.util.stream.Collectors.joining;
import static java.util.stream.Collectors.toMap;

import java.io.IOException;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.FieldModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.constant.ClassDesc;
import java.lang.reflect.AccessFlag;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.HashMap;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.function.Predicate;
import java.util.jar.JarFile;
import java.util.stream.Stream;

/**
 * The public types in some jars, by their binary names. Each type and member has a line of text,
 * which changes if a program that was compiled against it could no longer use it.
 */
record JavaApi(Map<String, ClassModel> classes) {

  /**
   * A method, constructor or field.
   *
   * @param declaration the declaring type, the name and, except for a field, the parameter count
   * @param signature the JVM's signature, with the generic types
   */
  record Member(String name, String declaration, String signature, String line) {}

  /** Of the artifacts that the BOM manages. */
  static JavaApi of(Build build) throws IOException {
    var jars = Stream.<Path>builder();
    for (String artifact : build.artifacts()) {
      jars.add(build.jar(artifact));
    }
    return of(jars.build().filter(Files::exists).toList());
  }

  static JavaApi of(List<Path> jars) throws IOException {
    var classes = new HashMap<String, ClassModel>();
    for (Path path : jars) {
      try (var jar = new JarFile(path.toFile())) {
        for (var entry : jar.stream().filter(it -> it.getName().endsWith(".class")).toList()) {
          var model = ClassFile.of().parse(jar.getInputStream(entry).readAllBytes());
          classes.put(name(model.thisClass()), model);
        }
      }
    }
    return new JavaApi(classes);
  }

  Stream<String> publicTypes() {
    return classes.keySet().stream().filter(type -> model(type).flags().has(AccessFlag.PUBLIC));
  }

  /** The lines of the type itself: its kind, and its supertypes that meet the condition. */
  Stream<String> header(String type, Predicate<String> isListed) {
    String kind = isInterface(type) ? "interface" : "class";
    return Stream.concat(
        Stream.of("java %s is a public %s".formatted(type, kind)),
        lineage(type).skip(1).filter(isListed).map(it -> "java %s extends %s".formatted(type, it)));
  }

  /** What a class has to implement. Empty unless the type is an interface that is not sealed. */
  Stream<String> contract(String type) {
    if (!isInterface(type) || !variants(type).isEmpty()) {
      return Stream.empty();
    }
    var methods = abstractMethods(type).toList();
    return Stream.of("java %s is implemented with %s".formatted(type, methods));
  }

  Stream<String> abstractMethods(String type) {
    return models(type)
        .flatMap(model -> model.methods().stream())
        .collect(
            toMap(
                method -> method.methodName().stringValue() + parameters(method),
                method -> method.flags().has(AccessFlag.ABSTRACT),
                (nearer, _) -> nearer))
        .entrySet()
        .stream()
        .filter(Map.Entry::getValue)
        .map(Map.Entry::getKey)
        .sorted();
  }

  /** The names of a record's components. */
  List<String> components(String type) {
    return model(type).findAttribute(Attributes.record()).stream()
        .flatMap(it -> it.components().stream())
        .map(it -> it.name().stringValue())
        .toList();
  }

  /** The types that a sealed type permits. */
  List<String> variants(String type) {
    return model(type).findAttribute(Attributes.permittedSubclasses()).stream()
        .flatMap(permitted -> permitted.permittedSubclasses().stream())
        .map(JavaApi::name)
        .toList();
  }

  /** Includes the inherited members, so that a member may move to a supertype. */
  Stream<Member> members(String type) {
    return models(type)
        .flatMap(
            model ->
                Stream.concat(
                    model.methods().stream()
                        .filter(it -> it.flags().has(AccessFlag.PUBLIC))
                        .filter(it -> model.equals(model(type)) || isInherited(model, it))
                        .map(it -> method(type, model, it)),
                    model.fields().stream()
                        .filter(it -> it.flags().has(AccessFlag.PUBLIC))
                        .map(it -> field(type, model, it))));
  }

  /** The lines of all public types and members. */
  Set<String> lines() {
    return Set.copyOf(
        publicTypes()
            .flatMap(
                type ->
                    Stream.of(
                            header(type, _ -> true),
                            contract(type),
                            members(type).map(Member::line))
                        .flatMap(lines -> lines))
            .toList());
  }

  private static boolean isInherited(ClassModel owner, MethodModel method) {
    return !method.methodName().equalsString("<init>")
        && !(method.flags().has(AccessFlag.STATIC) && owner.flags().has(AccessFlag.INTERFACE));
  }

  private static Member method(String type, ClassModel owner, MethodModel method) {
    String name = method.methodName().stringValue();
    var descriptor = method.methodTypeSymbol();
    var thrown =
        method.findAttribute(Attributes.exceptions()).stream()
            .flatMap(it -> it.exceptions().stream())
            .toList();
    String signature =
        method
            .findAttribute(Attributes.signature())
            .map(it -> it.signature().stringValue())
            .orElse(descriptor.descriptorString());
    return new Member(
        name,
        "%s.%s/%d".formatted(name(owner.thisClass()), name, descriptor.parameterCount()),
        signature + thrown.stream().map(it -> it.asSymbol().descriptorString()).collect(joining()),
        "java %s.%s%s: %s%s%s"
            .formatted(
                type,
                name,
                parameters(method),
                method.flags().has(AccessFlag.STATIC) ? "static " : "",
                descriptor.returnType().displayName(),
                thrown.stream()
                    .map(it -> " throws " + it.asSymbol().displayName())
                    .sorted()
                    .collect(joining())));
  }

  private static Member field(String type, ClassModel owner, FieldModel field) {
    String name = field.fieldName().stringValue();
    return new Member(
        name,
        name(owner.thisClass()) + "." + name,
        field.fieldType().stringValue(),
        "java %s.%s: %s".formatted(type, name, field.fieldTypeSymbol().displayName()));
  }

  private static String parameters(MethodModel method) {
    return method.methodTypeSymbol().parameterList().stream()
        .map(ClassDesc::displayName)
        .collect(joining(", ", "(", ")"));
  }

  /** The type and its supertypes. It does not follow a type that is outside the jars. */
  private Stream<String> lineage(String type) {
    Stream<ClassEntry> parents =
        Optional.ofNullable(classes.get(type)).stream()
            .flatMap(it -> Stream.concat(it.superclass().stream(), it.interfaces().stream()));
    return Stream.concat(Stream.of(type), parents.map(JavaApi::name).flatMap(this::lineage));
  }

  private Stream<ClassModel> models(String type) {
    return lineage(type).distinct().filter(classes::containsKey).map(this::model);
  }

  private boolean isInterface(String type) {
    return model(type).flags().has(AccessFlag.INTERFACE);
  }

  private ClassModel model(String type) {
    return requireNonNull(classes.get(type), type);
  }

  private static String name(ClassEntry type) {
    return type.asInternalName().replace('/', '.');
  }
}
