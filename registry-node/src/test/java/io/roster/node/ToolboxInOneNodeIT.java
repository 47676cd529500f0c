package io.roster.node;

import static org.assertj.core.api.Assertions.assertThat;

import io.roster.core.identity.NodeName;
import io.roster.core.process.PlainProcess;
import io.roster.core.process.ProcessContext;
import io.roster.core.signal.ExitReason;
import io.roster.core.signal.Signal;
import io.roster.net.rpc.ProcessType;
import io.roster.net.rpc.RemoteFunction;
import io.roster.net.rpc.Rpc;
import io.roster.node.config.NodeOptions;
import io.roster.node.toolbox.Toolbox;
import io.roster.worker.ModuleContext;
import io.roster.worker.RosterModule;
import java.nio.file.Path;
import java.time.Duration;
import java.util.concurrent.CompletableFuture;
import org.junit.jupiter.api.Test;

class ToolboxInOneNodeIT extends ToolboxContract {

  @Override
  String startOther(Path folder) {
    return "here";
  }

  // @start region=function
  record Stock(String article) {}

  static final RemoteFunction<Stock, Integer> STOCK =
      new RemoteFunction<>("stock", Stock.class, Integer.class);

  static final class StockModule implements RosterModule {
    @Override
    public String name() {
      return "stock";
    }

    @Override
    public void install(ModuleContext context) {
      context.function(STOCK, stock -> stock.article().equals("book") ? 3 : 0);
    }
  }

  static int booksOn(NodeName warehouse, RosterNode node) {
    return node.rpc()
        .call(warehouse, STOCK, new Stock("book"), Duration.ofSeconds(5))
        .orElseThrow();
  }

  // @end

  @Test
  void the_example_of_a_function_runs() throws Exception {
    try (var node =
        RosterNode.builder(NodeOptions.loopback("warehouse")).module(new StockModule()).start()) {
      assertThat(booksOn(node.id().name(), node)).isEqualTo(3);
    }
  }

  static final ProcessType<String> IMPORT = new ProcessType<>("import", String.class);

  static final class ImportModule implements RosterModule {
    @Override
    public String name() {
      return "import";
    }

    @Override
    public void install(ModuleContext context) {
      context.process(
          IMPORT,
          file -> PlainProcess.of(self -> self.exit(new ExitReason.Shutdown("read " + file))));
    }
  }

  static ExitReason importOn(NodeName node, ProcessContext self) {
    self.trapExits(true);
    Rpc rpc = Toolbox.of(self.system()).rpc();
    rpc.startLink(node, IMPORT, "orders.csv", Duration.ofSeconds(5)).orElseThrow();
    return self.receive(Signal.Exit.class).reason();
  }

  @Test
  void the_example_of_a_process_type_runs() throws Exception {
    try (var node =
        RosterNode.builder(NodeOptions.loopback("importer")).module(new ImportModule()).start()) {
      var ended = new CompletableFuture<ExitReason>();
      node.system().spawn(self -> ended.complete(importOn(node.id().name(), self)));

      assertThat(ended.get()).isEqualTo(new ExitReason.Shutdown("read orders.csv"));
      assertThat(node.rpc().processTypes()).containsExactly(IMPORT);
    }
  }
}
