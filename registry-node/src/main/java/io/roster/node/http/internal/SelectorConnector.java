package io.roster.node.http.internal;

import java.util.concurrent.Executor;
import org.eclipse.jetty.io.ManagedSelector;
import org.eclipse.jetty.io.SelectorManager;
import org.eclipse.jetty.server.ConnectionFactory;
import org.eclipse.jetty.server.Server;
import org.eclipse.jetty.server.ServerConnector;
import org.eclipse.jetty.util.thread.Scheduler;

/**
 * Sets up a new connection on its selector's thread. Jetty would hand it to another thread and
 * back, which takes longer than the work, and many programs connect for each request.
 */
final class SelectorConnector extends ServerConnector {
  SelectorConnector(Server server, ConnectionFactory... factories) {
    super(server, factories);
  }

  @Override
  protected SelectorManager newSelectorManager(Executor pool, Scheduler scheduler, int selectors) {
    return new ServerConnectorManager(pool, scheduler, selectors) {
      @Override
      protected void execute(Runnable task) {
        // The other tasks are the selector's loop, and the end of a connection.
        if (task instanceof ManagedSelector.SelectorUpdate) {
          task.run();
        } else {
          super.execute(task);
        }
      }
    };
  }
}
