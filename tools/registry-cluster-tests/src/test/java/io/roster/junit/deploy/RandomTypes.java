package io.roster.junit.deploy;

import static java.util.stream.Collectors.joining;

import java.util.ArrayList;
import java.util.List;
import java.util.Random;
import java.util.SplittableRandom;

/**
 * The declarations of a random type, which {@link Mutation}s then edit in place. The same seed
 * gives the same types.
 *
 * <p>Each name ends with a number that outlasts a rename. So {@link Samples} knows which parts of
 * two versions mean the same, without asking the codec.
 */
final class RandomTypes {

  /** The types that a missing value gives a default. */
  static final List<String> DEFAULTED =
      List.of(
          "byte",
          "short",
          "int",
          "long",
          "float",
          "double",
          "Integer",
          "Long",
          "Double",
          "BigDecimal",
          "BigInteger",
          "boolean",
          "char",
          "String");

  static final List<String> OTHERS =
      List.of(
          "UUID",
          "LocalDate",
          "Instant",
          "Duration",
          "URI",
          "OptionalInt",
          "OptionalLong",
          "byte[]",
          "int[]");

  static final List<String> CONTAINERS =
      List.of("Optional<%s>", "List<%s>", "Set<%s>", "Map<String, %s>", "Map<%s, Long>", "%s[]");

  private static final int DEPTH_MAX = 3;

  enum Form {
    RECORD,
    ENUM,
    SEALED
  }

  /** A component, or a constant, which has no type. */
  record Member(String name, int number, String type) {}

  static final class Declaration {
    final Form form;
    final List<Member> members = new ArrayList<>();
    final String name;

    /** The sealed interface of a variant. */
    String parent = "";

    boolean isNumbered;
    boolean isRenamed;
    boolean keepsWireName;

    Declaration(Form form, String name) {
      this.form = form;
      this.name = name;
    }

    int nextNumber() {
      return members.stream().mapToInt(Member::number).max().orElse(0) + 1;
    }

    private String source() {
      return switch (form) {
        case SEALED -> "sealed interface %s {}".formatted(name);
        case ENUM ->
            "enum %s { %s }"
                .formatted(name, members.stream().map(Member::name).collect(joining(", ")));
        case RECORD ->
            "record %s(%s) %s{}"
                .formatted(
                    name,
                    members.stream().map(this::component).collect(joining(", ")),
                    parent.isEmpty() ? "" : "implements " + parent + " ");
      };
    }

    private String component(Member it) {
      return (isNumbered ? "@Field(" + it.number() + ") " : "") + it.type() + " " + it.name();
    }
  }

  final Random random;

  /** The first is the root. */
  final List<Declaration> declarations = new ArrayList<>();

  private int names;

  RandomTypes(long seed) {
    random = new Random(new SplittableRandom(seed).nextLong());
    var _ = random.nextInt(4) == 0 ? newSealed(0) : newRecord(0);
  }

  <T> T oneOf(List<T> choices) {
    return choices.get(random.nextInt(choices.size()));
  }

  String newName(String prefix) {
    return prefix + "_" + ++names;
  }

  private Declaration declare(Form form, String prefix) {
    var declaration = new Declaration(form, newName(prefix));
    declarations.add(declaration);
    return declaration;
  }

  Declaration newRecord(int depth) {
    Declaration record = declare(Form.RECORD, "Record");
    record.isNumbered = random.nextInt(4) == 0;
    for (int left = random.nextInt(depth == 0 ? 2 : 0, 5); left > 0; left--) {
      int gap = record.isNumbered ? random.nextInt(2) : 0;
      String type =
          random.nextInt(12) == 0
              ? oneOf(CONTAINERS.subList(0, 2)).formatted(record.name)
              : newType(depth + 1);
      record.members.add(new Member(newName("part"), record.nextNumber() + gap, type));
    }
    return record;
  }

  private Declaration newSealed(int depth) {
    Declaration sealed = declare(Form.SEALED, "Choice");
    for (int left = random.nextInt(1, 4); left > 0; left--) {
      newRecord(depth + 1).parent = sealed.name;
    }
    return sealed;
  }

  private Declaration newEnum() {
    Declaration constants = declare(Form.ENUM, "Enum");
    for (int left = random.nextInt(2, 5); left > 0; left--) {
      constants.members.add(new Member(newName("CONSTANT"), 0, ""));
    }
    return constants;
  }

  String newType(int depth) {
    return switch (random.nextInt(depth < DEPTH_MAX ? 12 : 6)) {
      case 0, 1, 2, 3 -> oneOf(DEFAULTED);
      case 4 -> oneOf(OTHERS);
      case 5 -> newEnum().name;
      case 6, 7 -> newRecord(depth).name;
      case 8 -> newSealed(depth).name;
      default -> inContainer(random.nextBoolean() ? newRecord(depth).name : newType(depth + 1));
    };
  }

  /** An array has no {@code equals}, so it is never in a set or a key. */
  String inContainer(String type) {
    String container = oneOf(CONTAINERS);
    boolean isHashed = container.startsWith("Set") || container.startsWith("Map<%s");
    return isHashed && hasArray(type, new ArrayList<>())
        ? inContainer(type)
        : container.formatted(boxed(type));
  }

  private boolean hasArray(String type, List<Declaration> seen) {
    for (Declaration it : declarations) {
      if ((names(type, it.name) || names(type, it.parent)) && !seen.contains(it)) {
        seen.add(it);
        if (it.members.stream().anyMatch(member -> hasArray(member.type(), seen))) {
          return true;
        }
      }
    }
    return type.contains("[]");
  }

  private static boolean names(String type, String name) {
    return !name.isEmpty() && type.matches(".*\\b" + name + "\\b.*");
  }

  static String boxed(String type) {
    return switch (type) {
      case "int" -> "Integer";
      case "char" -> "Character";
      default ->
          type.matches("[a-z]+") ? Character.toUpperCase(type.charAt(0)) + type.substring(1) : type;
    };
  }

  /** The body of a class, whose field {@code ROOT} has the root's class. */
  String source() {
    var text = new StringBuilder();
    for (Declaration it : declarations) {
      text.append(it.keepsWireName ? "@WireName(\"" + it.name + "\") " : "");
      text.append(it.source()).append('\n');
    }
    String source = text + "Class<?> ROOT = " + declarations.getFirst().name + ".class;\n";
    for (Declaration it : declarations) {
      if (it.isRenamed) {
        source = source.replaceAll("(?<!\")\\b" + it.name + "\\b", "Renamed" + it.name);
      }
    }
    return source;
  }
}
