package io.roster.node.hazelcast.internal;

import java.io.IOException;
import java.io.UncheckedIOException;
import java.lang.classfile.Attributes;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.MethodModel;
import java.lang.classfile.constantpool.ClassEntry;
import java.lang.classfile.constantpool.MemberRefEntry;
import java.lang.classfile.constantpool.Utf8Entry;
import java.lang.reflect.AccessFlag;
import java.util.ArrayDeque;
import java.util.HashMap;
import java.util.HashSet;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.SortedSet;
import java.util.TreeSet;
import java.util.stream.Stream;

/**
 * Finds what the node's classes need of Hazelcast and the class path lacks. The JVM would notice
 * that only at the first use, which may be a failover. It reads class files and loads no class.
 *
 * <p>It checks the classes, fields and methods that they refer to, the methods that they override,
 * and the abstract methods that they must implement. It cannot see reflection.
 */
final class Linkage {

  private static final String OWN = "io/roster/node/";
  private static final String HAZELCAST = "com/hazelcast/";
  private static final int VISIBLE = ClassFile.ACC_PUBLIC | ClassFile.ACC_PROTECTED;

  private final ClassLoader loader;
  private final Map<String, Optional<ClassModel>> classes = new HashMap<>();
  private final Set<String> referenced = new HashSet<>();
  private final SortedSet<String> missing = new TreeSet<>();

  private Linkage(ClassLoader loader) {
    this.loader = loader;
  }

  /** Checks every class of the node that {@code root} refers to, directly or not. */
  static List<String> missing(Class<?> root, ClassLoader loader) {
    var linkage = new Linkage(loader);
    var seen = new LinkedHashSet<>(List.of(root.getName().replace('.', '/')));
    var pending = new ArrayDeque<>(seen);
    while (!pending.isEmpty()) {
      linkage.read(pending.remove()).stream()
          .flatMap(type -> linkage.check(type).stream())
          .filter(seen::add)
          .forEach(pending::add);
    }
    seen.stream()
        .flatMap(name -> linkage.read(name).stream())
        .filter(type -> parents(type).anyMatch(parent -> parent.startsWith(HAZELCAST)))
        .forEach(linkage::checkOverrides);
    return List.copyOf(linkage.missing);
  }

  /** Returns the node's classes that this one refers to. */
  private Set<String> check(ClassModel type) {
    var own = new LinkedHashSet<String>();
    for (var entry : type.constantPool()) {
      if (entry instanceof MemberRefEntry member) {
        checkReference(member);
      } else if (entry instanceof ClassEntry used) {
        String name = used.asInternalName();
        if (name.startsWith(OWN)) {
          own.add(name);
        } else if (name.startsWith(HAZELCAST) && read(name).isEmpty()) {
          missing.add(name.replace('/', '.'));
        }
      }
    }
    if (!type.flags().has(AccessFlag.ABSTRACT)) {
      checkAbstractMethods(type);
    }
    return own;
  }

  /** The owner may be a class of the node that inherits the member. */
  private void checkReference(MemberRefEntry member) {
    String owner = member.owner().asInternalName();
    if (!owner.startsWith(HAZELCAST) && !owner.startsWith(OWN)) {
      return;
    }
    String wanted = signature(member.name(), member.type());
    referenced.add(owner + "." + member.name().stringValue());
    boolean isConstructor = member.name().equalsString("<init>");
    var candidates = hierarchy(owner).limit(isConstructor ? 1 : Long.MAX_VALUE).toList();
    if (candidates.stream().anyMatch(Linkage::isHazelcast)
        && candidates.stream().flatMap(Linkage::usable).noneMatch(wanted::equals)) {
      missing.add(describe(candidates.getFirst(), member.name()));
    }
  }

  /**
   * Hazelcast would silently skip a method that no longer overrides one of its own, for example the
   * one that adds TLS. Class files do not record {@code @Override}, so every public or protected
   * method counts, except for those that the node calls itself, and the accessors of a record.
   */
  private void checkOverrides(ClassModel type) {
    var inherited = parents(type).flatMap(this::hierarchy).flatMap(Linkage::usable).toList();
    var accessors =
        type.findAttribute(Attributes.record()).stream()
            .flatMap(attribute -> attribute.components().stream())
            .map(component -> component.name().stringValue())
            .toList();
    // An override with narrower types has a bridge method, which has the inherited signature.
    var overriding =
        type.methods().stream()
            .filter(method -> inherited.contains(signature(method)))
            .map(method -> method.methodName().stringValue())
            .toList();
    for (var method : type.methods()) {
      String name = method.methodName().stringValue();
      if ((method.flags().flagsMask() & VISIBLE) != 0
          && !method.flags().has(AccessFlag.STATIC)
          && !referenced.contains(type.thisClass().asInternalName() + "." + name)
          && !name.equals("<init>")
          && !accessors.contains(name)
          && !overriding.contains(name)) {
        missing.add("the method that " + describe(type, method.methodName()) + " overrides");
      }
    }
  }

  private void checkAbstractMethods(ClassModel type) {
    var all = hierarchy(type.thisClass().asInternalName()).toList();
    for (var parent : all.stream().filter(Linkage::isHazelcast).toList()) {
      for (var method : parent.methods()) {
        if (method.flags().has(AccessFlag.ABSTRACT) && !isImplemented(method, all)) {
          missing.add("an implementation of " + describe(parent, method.methodName()));
        }
      }
    }
  }

  private static boolean isImplemented(MethodModel wanted, List<ClassModel> hierarchy) {
    return hierarchy.stream()
        .flatMap(type -> type.methods().stream())
        .filter(method -> !method.flags().has(AccessFlag.ABSTRACT))
        .anyMatch(method -> signature(method).equals(signature(wanted)));
  }

  /** The fields and methods of this class that the node's classes may use. */
  private static Stream<String> usable(ClassModel type) {
    boolean isOpen = !isHazelcast(type);
    return Stream.concat(
        type.fields().stream()
            .filter(field -> isOpen || (field.flags().flagsMask() & VISIBLE) != 0)
            .map(field -> signature(field.fieldName(), field.fieldType())),
        type.methods().stream()
            .filter(method -> isOpen || (method.flags().flagsMask() & VISIBLE) != 0)
            .map(Linkage::signature));
  }

  /** This class, followed by all its supertypes. */
  private Stream<ClassModel> hierarchy(String name) {
    return read(name).stream()
        .flatMap(type -> Stream.concat(Stream.of(type), parents(type).flatMap(this::hierarchy)));
  }

  private static Stream<String> parents(ClassModel type) {
    return Stream.concat(type.superclass().stream(), type.interfaces().stream())
        .map(ClassEntry::asInternalName);
  }

  private static boolean isHazelcast(ClassModel type) {
    return type.thisClass().asInternalName().startsWith(HAZELCAST);
  }

  private static String signature(MethodModel method) {
    return signature(method.methodName(), method.methodType());
  }

  private static String signature(Utf8Entry name, Utf8Entry descriptor) {
    return name.stringValue() + " " + descriptor.stringValue();
  }

  private static String describe(ClassModel type, Utf8Entry member) {
    return type.thisClass().asSymbol().displayName() + "." + member.stringValue();
  }

  private Optional<ClassModel> read(String name) {
    return classes.computeIfAbsent(name, this::parse);
  }

  private Optional<ClassModel> parse(String name) {
    try (var in = loader.getResourceAsStream(name + ".class")) {
      return in == null ? Optional.empty() : Optional.of(ClassFile.of().parse(in.readAllBytes()));
    } catch (IOException e) {
      throw new UncheckedIOException("cannot read the class " + name, e);
    }
  }
}
