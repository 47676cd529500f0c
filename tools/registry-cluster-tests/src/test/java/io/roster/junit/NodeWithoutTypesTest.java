package io.roster.junit;

import static io.roster.junit.Scripted.TIMEOUT;
import static io.roster.junit.Scripted.failureOf;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.server.CallFailure;
import io.roster.core.server.Next;
import io.roster.core.server.ReplyTo;
import io.roster.net.client.RosterClient;
import io.roster.worker.RosterModule;
import io.roster.worker.Worker;
import io.roster.worker.WorkerType;
import java.util.ArrayList;
import java.util.List;
import java.util.concurrent.CopyOnWriteArrayList;
import java.util.stream.IntStream;

/** A client works through a node that has none of its types. */
class NodeWithoutTypesTest {

  sealed interface Message {}

  record Note(int number) implements Message {}

  record Read(ReplyTo<Notes> reply) implements Message {}

  record Notes(List<Integer> numbers) {}

  record Foreign() {}

  record Diary() implements Worker<Notes, Message> {
    @Override
    public Notes initialState() {
      return new Notes(List.of());
    }

    @Override
    public Next<Notes> handle(Message message, Notes notes) {
      var numbers = new ArrayList<>(notes.numbers());
      switch (message) {
        case Note note -> numbers.add(note.number());
        case Read read -> read.reply().reply(notes);
      }
      return Next.proceed(new Notes(numbers));
    }
  }

  private static final WorkerType<Notes, Message, String> DIARY =
      WorkerType.perId("diary", Diary.class, _ -> new Diary());
  private static final List<Integer> NUMBERS = IntStream.range(0, 50).boxed().toList();

  private volatile RosterModule code = DIARY;

  private TestCluster start(Mode mode) {
    return mode.start(3, context -> code.install(context));
  }

  private RosterClient clientOfPlainNode(TestCluster cluster) {
    code = _ -> {};
    cluster.addNode("plain");
    cluster.settle();
    code = context -> context.worker(DIARY).message("foreign", Foreign.class);
    return cluster.client("plain");
  }

  @ModeTest
  void casts_and_calls_arrive_in_order_unless_the_receiver_lacks_the_type_too(Mode mode) {
    try (var cluster = start(mode)) {
      var logged = new CopyOnWriteArrayList<Integer>();
      var log =
          cluster
              .node()
              .system()
              .spawn(
                  self -> {
                    while (logged.add(self.receive(Note.class).number())) {}
                  });
      var _ = cluster.node().names().register("log", log);
      RosterClient client = clientOfPlainNode(cluster);
      var diary = client.worker(DIARY, "ada");

      var sent =
          NUMBERS.stream()
              .map(
                  number -> client.sendAsync(client.ref("log").target(), new Note(number), TIMEOUT))
              .toList();
      sent.forEach(result -> result.join().orElseThrow());
      NUMBERS.forEach(number -> diary.cast(new Note(number), TIMEOUT).orElseThrow());

      assertThat(diary.call(Read::new, TIMEOUT).orElseThrow().numbers()).isEqualTo(NUMBERS);
      cluster.settle();
      assertThat(logged).isEqualTo(NUMBERS);
      assertThat(client.ids(DIARY, "", "", 10)).containsExactly("ada");
      for (String name : List.of("log", diary.name())) {
        assertThat(failureOf(client.ref(name).cast(new Foreign(), TIMEOUT)))
            .isEqualTo(
                new CallFailure.NotEncodable(
                    "expected a registered message type, got: \"foreign\""));
      }
      assertThat(client.node()).contains(cluster.node("plain").id());
    }
  }
}
