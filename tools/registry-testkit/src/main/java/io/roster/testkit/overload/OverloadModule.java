package io.roster.testkit.overload;

import io.roster.worker.ModuleContext;
import io.roster.worker.RosterModule;
import java.nio.file.Files;
import java.nio.file.Path;

/**
 * Installs the {@link LoadWorker} if the property {@value #PROPERTY} names a file, the brake. Items
 * are slow while that file exists. Unlike a message, it passes every backlog and outlasts a
 * restart.
 */
public final class OverloadModule implements RosterModule {
  public static final String PROPERTY = "roster.drill.brake";

  @Override
  public String name() {
    return "overload";
  }

  @Override
  public void install(ModuleContext context) {
    if (System.getProperty(PROPERTY) != null) {
      installTypes(context);
    }
  }

  /** The module of a client. */
  public static void installTypes(ModuleContext context) {
    context
        .message("drill.load-message", LoadWorker.Message.class)
        .worker(LoadWorker.TYPE)
        .worker(LoadWorker.KEYED);
  }

  static boolean isBraking() {
    return Files.exists(Path.of(System.getProperty(PROPERTY)));
  }
}
