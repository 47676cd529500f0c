package io.roster.worker;

import com.google.errorprone.annotations.CanIgnoreReturnValue;
import io.roster.core.process.Startable;
import io.roster.net.rpc.ProcessType;
import io.roster.net.rpc.RemoteFunction;
import java.util.Optional;
import java.util.function.Function;

/** Receives the registrations of a {@link RosterModule}. Use it only during {@code install}. */
public interface ModuleContext {

  /**
   * Registers a message type, so that it can be sent to other nodes and clients. Also registers its
   * reply types, such as {@code Total} for a {@code ReplyTo<Total>}. A reply type that cannot be
   * encoded causes a warning.
   *
   * @param alias its name on the wire, the same on every node
   * @param type a record, a sealed interface of records, an enum or a generated protobuf message
   * @throws IllegalArgumentException if the alias or type is taken, or the type cannot be encoded
   */
  ModuleContext message(String alias, Class<?> type);

  /**
   * Adds a codec for any class, such as {@code Path} or a class of a library. Its values can then
   * be states, messages, replies and components of these. The order of registration does not
   * matter.
   *
   * {@snippet :
   * context.codec("path", Path.class, String.class, Path::toString, Path::of);
   * }
   *
   * <p>The codec applies where {@code type} is the declared type. For a message, a reply or a value
   * declared as {@code Object}, it also applies to subclasses. A value is copied through its form
   * when it is sent to or from a worker, unless all its fields are final and immutable.
   *
   * @param alias its name on the wire, the same on every node
   * @param form a type that can be encoded, such as {@code String} or a record
   * @throws IllegalArgumentException if the alias or type is taken
   */
  default <T, F> ModuleContext codec(
      String alias, Class<T> type, Class<F> form, Function<T, F> to, Function<F, T> from) {
    throw new UnsupportedOperationException(getClass().getName() + " does not support codecs");
  }

  /**
   * Registers a worker type. Its message type gets the same alias, unless {@link #message}
   * registers another.
   */
  ModuleContext worker(WorkerType<?, ?, ?> type);

  /** Registers a job type. A client ignores it. */
  default ModuleContext job(JobType<?, ?> type) {
    throw new UnsupportedOperationException(getClass().getName() + " does not support jobs");
  }

  /** Registers a function that all nodes can run here through {@code RosterNode.rpc()}. */
  <A, R> ModuleContext function(RemoteFunction<A, R> function, RemoteFunction.Body<A, R> body);

  /**
   * Registers a process type that all nodes can start here through {@code RosterNode.rpc()}.
   *
   * @param factory creates a server, a supervisor or a {@code PlainProcess} from the argument
   */
  <A> ModuleContext process(ProcessType<A> type, RemoteFunction.Body<A, Startable<?>> factory);

  /**
   * Provides an object, such as a {@code DataSource}, to the factories of this node's workers. See
   * {@link WorkerContext#provided}.
   *
   * @throws IllegalArgumentException if a module has provided a {@code type} already
   */
  <T> ModuleContext provide(Class<T> type, T object);

  /**
   * Reads a section of the node's configuration into a record, and {@linkplain #provide provides}
   * that record to the node's workers.
   *
   * {@snippet :
   * record ShopSettings(int cartMax, Optional<Duration> timeout) {}
   *
   * context.settings("shop", ShopSettings.class); // reads roster.settings.shop.cart-max
   * }
   *
   * <p>Each component needs a value, unless it is an {@code Optional}. A key that no module reads
   * only causes a warning, so that an older version starts with the configuration of a newer one.
   *
   * @param type has components of the types {@code String}, {@code Secret}, {@code int}, {@code
   *     long}, {@code double}, {@code BigDecimal}, {@code boolean}, {@code Duration}, {@code Path}
   *     and {@code URI}, enums, or a {@code List} or {@code Optional} of these
   * @return empty in a client, which has no settings
   * @throws IllegalArgumentException that lists each missing or wrong value with its key and place
   */
  @CanIgnoreReturnValue
  default <T extends Record> Optional<T> settings(String section, Class<T> type) {
    throw new UnsupportedOperationException(getClass().getName() + " does not support settings");
  }
}
