package io.roster.worker;

/**
 * Registers the worker types, message types and functions of an application. Nodes and clients
 * install the same module; a client uses only the message types.
 *
 * <p>Pass it to a node or client when you build it, or give its jar to {@code roster node
 * --module}. Roster does not send code between nodes: every node that runs a worker type needs its
 * module.
 *
 * {@snippet :
 * public final class ShopModule implements RosterModule {
 *   public void install(ModuleContext context) {
 *     context.worker(Cart.TYPE).worker(Order.TYPE);
 *   }
 * }
 * }
 */
@FunctionalInterface
public interface RosterModule {

  /** Called once per node or client, before it starts. If it throws, the start fails. */
  void install(ModuleContext context);

  /** The name for logs and error messages. Default: the name of the class. */
  default String name() {
    return getClass().isHidden()
        ? "in " + getClass().getNestHost().getName()
        : getClass().getName();
  }
}
