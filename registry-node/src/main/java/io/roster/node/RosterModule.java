package io.roster.node;

/**
 * Application code for a node: registers message types, worker types and functions, and may start
 * processes.
 *
 * <p>Pass it to {@link RosterNode.Builder#module}, or let {@link java.util.ServiceLoader} find it
 * on the class path or in a jar given to {@code roster node --module}. Roster does not send code
 * between nodes: every node that runs a worker type needs its module.
 *
 * {@snippet :
 * public final class ShopModule implements RosterModule {
 *   public String name() {
 *     return "shop";
 *   }
 *
 *   public void install(ModuleContext context) {
 *     context.routes().get("/shop/orders", request -> orders());
 *   }
 * }
 * }
 */
public interface RosterModule {

  /** The name for logs and error messages. */
  String name();

  /** Called once per node, before its parts start. If it throws, the node does not start. */
  void install(ModuleContext context);
}
