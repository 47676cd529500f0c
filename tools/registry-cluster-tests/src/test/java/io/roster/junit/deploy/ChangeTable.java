package io.roster.junit.deploy;

import static io.roster.junit.deploy.Journal.Kind.ADDED_TYPE;
import static io.roster.junit.deploy.Journal.Kind.JOB_RESULT;
import static io.roster.junit.deploy.Journal.Kind.MESSAGE;
import static io.roster.junit.deploy.Journal.Kind.PUBLICATION;
import static io.roster.junit.deploy.Journal.Kind.REPLY;
import static io.roster.junit.deploy.Journal.Kind.SEND;
import static io.roster.junit.deploy.Journal.Kind.STATE;
import static io.roster.junit.deploy.Journal.Kind.TIMER;
import static io.roster.net.codec.internal.layout.TypeChange.Verdict.BREAKS_STORED_DATA;
import static io.roster.net.codec.internal.layout.TypeChange.Verdict.SAFE;
import static io.roster.net.codec.internal.layout.TypeChange.Verdict.SAFE_ONLY_IN_TWO_STEPS;

import io.roster.junit.deploy.Change.Version;
import java.util.List;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/** The cases for the table "Change messages and states" in {@code upgrading.md}. */
final class ChangeTable {

  private static final String ADA = "Value[n=1, name=ada]";

  private static final Version PLAIN =
      Version.of("record Value(long n, String name) {}", "n, \"ada\"").reads(ADA);

  private static final Version ITEMS =
      Version.of(
              "record Item(int size) {} record Value(long n, List<Item> items) {}",
              "n, List.of(new Item(7))")
          .reads("Value[n=1, items=[Item[size=7]]]");

  private static final Version ADDRESS =
      Version.of(
          "record Value(long n, String name, String city, int zip) {}",
          "n, \"ada\", \"Oslo\", 150");

  static final List<Change> MAIN =
      List.of(
          renamed(),
          appended(),
          appendedToElements("empty", "\"\"", ITEMS),
          appendedToElements("filled", "\"red\"", ITEMS.refuses("no component number 2", STATE)),
          wrapped(),
          required(),
          variant(),
          constant(),
          addedTypes(),
          numbered(),
          reordered(),
          retyped(),
          realiased());

  /** These run in a cluster of their own, because each worker type slows a deploy down. */
  static final List<Change> APART = List.of(appendedToReceived(), appendedToKeys());

  static final List<Change> ALL = Stream.concat(MAIN.stream(), APART.stream()).toList();

  private ChangeTable() {}

  private static Change renamed() {
    return new Change(
        "rename a class",
        "renamed",
        SAFE,
        PLAIN,
        Version.of("record Sum(long count, String owner) {}", "n, \"ada\"")
            .replacing("package shop.", "package store.")
            .replacing("Value", "Sum")
            .replacing("Message", "Command")
            .replacing("Notice", "News")
            .replacing("Input", "Task")
            .replacing("Clerk", "Cashier")
            .replacing("Deliver", "Hand")
            .replacing("record Hand", "@WireName(\"Deliver\") record Hand")
            .reads("Sum[count=1, owner=ada]"));
  }

  private static Change appended() {
    return new Change(
        "append a component that is",
        "appended",
        SAFE,
        PLAIN,
        Version.of(
                """
                enum Size { S, M }
                record Value(long n, String name, byte a, short b, int c, long d, float e, double f,
                    Integer g, Double h, BigDecimal i, BigInteger j, boolean k, String l, Size m,
                    List<String> o, Set<Long> p, Map<String, Integer> q, Optional<String> r) {}
                """,
                """
                n, "ada", (byte) 1, (short) 2, 3, 4, 5.5f, 6.5, 7, 8.5, new BigDecimal("9.50"),
                BigInteger.TEN, true, "x", Size.M, List.of("y"), Set.of(11L), Map.of("z", 12),
                Optional.of("")
                """)
            .reads(
                "Value[n=1, name=ada, a=0, b=0, c=0, d=0, e=0.0, f=0.0, g=0, h=0.0, i=0, j=0,"
                    + " k=false, l=, m=S, o=[], p=[], q={}, r=Optional.empty]"));
  }

  private static Change appendedToElements(String alias, String color, Version first) {
    return new Change(
        "append such a component to the elements",
        alias,
        SAFE_ONLY_IN_TWO_STEPS,
        first,
        Version.of(
                "record Item(int size, String color) {} record Value(long n, List<Item> items) {}",
                "n, List.of(new Item(7, %s))".formatted(color))
            .reads("Value[n=1, items=[Item[size=7, color=]]]"));
  }

  /** The first of the two steps, for a keeper that stores the value of its message. */
  private static Change appendedToReceived() {
    UnaryOperator<Version> receiving =
        it ->
            it.replacing("record Store(long n,", "record Store(Value value,")
                .replacing("sample(store.n())", "store.value()")
                .replacing("new Store(n,", "new Store(sample(n),");
    return new Change(
        "append such a component to a record that is both",
        "received",
        SAFE_ONLY_IN_TWO_STEPS,
        receiving.apply(PLAIN),
        receiving.apply(
            Version.of("record Value(long n, String name, String note) {}", "n, \"ada\", \"\"")
                .reads("Value[n=1, name=ada, note=]")));
  }

  private static Change appendedToKeys() {
    return new Change(
        "append such a component to the keys",
        "keys",
        SAFE_ONLY_IN_TWO_STEPS,
        Version.of(
                "record Item(int size) {} record Value(long n, Set<Item> items) {}",
                "n, Set.of(new Item(7))")
            .reads("Value[n=1, items=[Item[size=7]]]")
            .refuses("differ only in a component", MESSAGE, REPLY, PUBLICATION)
            .refuses("no component number 2", STATE),
        Version.of(
                "record Item(int size, String color) {} record Value(long n, Set<Item> items) {}",
                "n, new LinkedHashSet<>(List.of(new Item(7, \"red\"), new Item(7, \"blue\")))")
            .reads("Value[n=1, items=[Item[size=7, color=]]]"));
  }

  private static Change wrapped() {
    return new Change(
        "append a component of another type",
        "wrapped",
        SAFE,
        PLAIN,
        Version.of(
                """
                record Home(String city) {}
                record Value(long n, String name, Optional<Home> home, Optional<LocalDate> day,
                    Optional<UUID> id) {}
                """,
                """
                n, "ada", Optional.of(new Home("Oslo")), Optional.of(LocalDate.of(2020, 2, 29)),
                Optional.of(new UUID(1, 2))
                """)
            .reads(
                "Value[n=1, name=ada, home=Optional.empty, day=Optional.empty,"
                    + " id=Optional.empty]"));
  }

  private static Change required() {
    return new Change(
        "append a component of another type",
        "required",
        BREAKS_STORED_DATA,
        PLAIN,
        Version.of("record Value(long n, String name, UUID id) {}", "n, \"ada\", new UUID(1, 2)")
            .refuses("Value.id: expected a value"));
  }

  /** The second version sends the new variants at once, against the manual's advice. */
  private static Change variant() {
    return new Change(
        "add a variant",
        "variant",
        SAFE_ONLY_IN_TWO_STEPS,
        PLAIN.refuses("expected a variant of Message", MESSAGE, TIMER, SEND, JOB_RESULT),
        PLAIN
            .replacing(
                "record Note(",
                """
                record Display(Value value, ReplyTo<String> reply) implements Message {}
                record Hand(Kind kind, int writer, Value value) implements Message {}
                record Note(\
                """)
            .replacing(
                "case Note it",
                """
                case Display it -> it.reply().reply(it.value().toString());
                case Hand it -> note(it.kind(), it.writer(), $VERSION, it.value());
                case Note it\
                """)
            .replacing("new Show(", "new Display(")
            .replacing("new Deliver(", "new Hand("));
  }

  private static Change constant() {
    return new Change(
        "add a variant",
        "constant",
        SAFE_ONLY_IN_TWO_STEPS,
        Version.of("enum Size { S, M } record Value(long n, Size size) {}", "n, Size.M")
            .refuses("Size has no constant number 2"),
        Version.of("enum Size { S, M, L } record Value(long n, Size size) {}", "n, Size.L")
            .reads("Value[n=1, size=M]"));
  }

  /** One new worker type has a new message with the old reply, and one shares the old messages. */
  private static Change addedTypes() {
    return new Change(
        "add a worker type",
        "added",
        SAFE,
        PLAIN,
        PLAIN
            .replacing(
                "record Note(",
                """
                record Audit(ReplyTo<Value> reply) {}
                record Auditor() implements Worker<Long, Audit> {
                  public Long initialState() { return 0L; }
                  public Next<Long> handle(Audit audit, Long count) {
                    audit.reply().reply(sample(1));
                    return Next.proceed(count + 1);
                  }
                }
                static final WorkerType<Long, Audit, String> AUDITOR =
                    WorkerType.perId("auditor", Auditor.class, _ -> new Auditor());
                static final WorkerType<Long, Message, String> TWIN =
                    WorkerType.perId("twin", Clerk.class, Clerk::new);
                public List<CallResult<?>> getFromAddedTypes(Workers caller) {
                  return List.of(
                      caller.worker(AUDITOR, "1").<Value>call(Audit::new, TIMEOUT),
                      caller.worker(TWIN, "1").<Value>call(Get::new, TIMEOUT));
                }
                record Note(\
                """)
            .replacing(
                "context.worker(TYPE)",
                "context.message(\"$ALIAS\", Message.class).worker(AUDITOR).worker(TWIN).worker(TYPE)")
            .reads(ADA, ADDED_TYPE));
  }

  private static Change numbered() {
    return new Change(
        "remove or reorder",
        "numbered",
        SAFE,
        ADDRESS
            .reads("Value[n=1, name=ada, city=, zip=150]")
            .findsAfterReturn("Value[n=2, name=ada, city=, zip=150]"),
        Version.of(
                "record Value(@Field(4) int zip, @Field(2) String name, @Field(1) long n) {}",
                "150, \"ada\", n")
            .reads("Value[zip=150, name=ada, n=1]"));
  }

  /** Only stored data has a layout, so nothing notices the change in what is sent directly. */
  private static Change reordered() {
    return new Change(
        "remove or reorder",
        "reordered",
        BREAKS_STORED_DATA,
        ADDRESS
            .refuses("was stored with number")
            .reads("Value[n=1, name=Oslo, city=ada, zip=150]", MESSAGE, REPLY, PUBLICATION),
        Version.of(
                "record Value(long n, String city, String name, int zip) {}",
                "n, \"Oslo\", \"ada\", 150")
            .refuses("was stored with number")
            .reads("Value[n=1, city=ada, name=Oslo, zip=150]", MESSAGE, REPLY, PUBLICATION));
  }

  private static Change retyped() {
    return new Change(
        "change the type",
        "retyped",
        BREAKS_STORED_DATA,
        Version.of("record Value(long n, long price) {}", "n, 3").refuses("Value.price"),
        Version.of("record Value(long n, double price) {}", "n, 3").refuses("Value.price"));
  }

  private static Change realiased() {
    Version deaf = PLAIN.refuses("", PUBLICATION);
    return new Change(
        "change the type",
        "realiased",
        BREAKS_STORED_DATA,
        deaf,
        deaf.replacing("-notice", "-news"));
  }
}
