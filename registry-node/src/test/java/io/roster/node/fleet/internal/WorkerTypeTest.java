package io.roster.node.fleet.internal;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatCode;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import io.roster.core.process.ProcessContext;
import io.roster.core.process.ProcessSystem;
import io.roster.core.server.GenServer;
import io.roster.core.server.Init;
import io.roster.core.server.Next;
import io.roster.net.codec.MessageTypes;
import io.roster.node.fleet.internal.codec.MessageCodec;
import io.roster.worker.Durability;
import io.roster.worker.WorkerType;
import java.nio.file.Path;
import java.util.Map;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.Test;

class WorkerTypeTest {

  record Price(long cents) {}

  static class Holder<S> implements GenServer<S, String> {

    private final S first;

    Holder(S first) {
      this.first = first;
    }

    @Override
    public Init<S> init(ProcessContext self) {
      return Init.ok(first);
    }

    @Override
    public Next<S> handle(String message, S state) {
      return Next.proceed(state);
    }
  }

  static final class Prices extends Holder<Map<String, Price>> {
    Prices() {
      super(Map.of());
    }
  }

  static final class Site extends Holder<Path> {
    Site() {
      super(Path.of("/"));
    }
  }

  private final ProcessSystem system = ProcessSystem.local("a");
  private final MessageCodec codec = new MessageCodec(MessageTypes.standard(), system);

  @AfterEach
  void stop() {
    system.close();
  }

  @Test
  void the_state_type_comes_from_the_server_class() throws Exception {
    var type = WorkerType.of("prices", Prices.class, String.class, (_, _) -> new Prices());

    var prices = Map.of("tea", new Price(250));
    assertThat(reload(codec, type, prices)).isEqualTo(prices);
  }

  @Test
  void a_state_that_cannot_be_encoded_is_rejected_with_advice() {
    var type = WorkerType.of("site", Site.class, String.class, (_, _) -> new Site());

    assertThatThrownBy(() -> codec.requireEncodable(type))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("worker type site: its state cannot be stored")
        .hasMessageContaining("withStoredForm")
        .hasMessageContaining("got: java.nio.file.Path");
  }

  @Test
  void a_state_that_is_never_stored_need_not_be_encodable() {
    var type =
        WorkerType.of("site", Site.class, String.class, (_, _) -> new Site())
            .withDurability(new Durability.Never());

    assertThatCode(() -> codec.requireEncodable(type)).doesNotThrowAnyException();
    assertThat(type.isMovable()).isFalse();
  }

  @Test
  void arguments_that_cannot_be_encoded_are_rejected() {
    var type = WorkerType.of("prices", Prices.class, Thread.class, (_, _) -> new Prices());

    assertThatThrownBy(() -> codec.requireEncodable(type))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("worker type prices: its arguments cannot be sent")
        .hasMessageContaining("got: java.lang.Thread");
  }

  @Test
  void a_state_is_converted_to_its_stored_form() throws Exception {
    var type =
        WorkerType.of("site", Site.class, String.class, (_, _) -> new Site())
            .withStoredForm(String.class, Path::toString, Path::of);

    assertThat(reload(codec, type, Path.of("/tea"))).isEqualTo(Path.of("/tea"));
  }

  @Test
  @SuppressWarnings({"unchecked", "rawtypes"}) // a caller without generics
  void a_server_class_with_a_generic_state_is_rejected() {
    assertThatThrownBy(
            () ->
                WorkerType.of(
                    "holder", (Class) Holder.class, String.class, (_, _) -> new Holder<>("")))
        .isInstanceOf(IllegalArgumentException.class)
        .hasMessageContaining("definite state and message type");
  }

  private static <S> S reload(MessageCodec codec, WorkerType<S, ?, ?> type, S state)
      throws Exception {
    return codec.decodeState(type, codec.snapshot(type, state, null, Integer.MAX_VALUE));
  }
}
