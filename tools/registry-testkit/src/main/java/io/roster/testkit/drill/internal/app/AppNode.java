package io.roster.testkit.drill.internal.app;

import io.roster.node.cli.internal.launch.ChildNode;
import io.roster.testkit.cluster.JvmNode;
import java.io.IOException;

/** The process of one run of a node. */
sealed interface AppNode {

  /** Throws {@link IllegalStateException} with the cause of an exit. */
  void requireAlive();

  void kill() throws InterruptedException;

  /** Returns what ends the pause. */
  Resumption pause() throws IOException, InterruptedException;

  interface Resumption {
    void run() throws IOException, InterruptedException;
  }

  record OfModules(JvmNode jvm) implements AppNode {
    @Override
    public void requireAlive() {
      jvm.requireAlive();
    }

    @Override
    public void kill() throws InterruptedException {
      jvm.kill();
    }

    @Override
    public Resumption pause() throws InterruptedException {
      jvm.pause();
      return jvm::resume;
    }
  }

  record OfCommand(String name, ChildNode child) implements AppNode {
    @Override
    public void requireAlive() {
      if (!child.process().isAlive()) {
        throw new IllegalStateException(
            "the --node-command of node %s has exited: %s".formatted(name, child.cause()));
      }
    }

    @Override
    public void kill() {
      child.kill();
    }

    @Override
    public Resumption pause() throws IOException {
      return child.pause()::close;
    }
  }
}
