package io.roster.bench.growth;

import io.roster.testkit.postgres.LocalPostgres;
import java.util.ArrayList;
import java.util.List;

/** The work of {@code roster bench growth}. The rows use only Roster's public interfaces. */
final class GrowthTable {
  static final List<Section> SECTIONS = fill();

  private final List<Section> sections = new ArrayList<>();
  private Store store = Store.NONE;

  private GrowthTable() {}

  private static List<Section> fill() {
    var table = new GrowthTable();
    ProcessRows.addTo(table);
    NameRows.addTo(table);
    LeaseRows.addTo(table);
    SpringRows.addTo(table);
    MessagingRows.addTo(table);
    for (Store store : List.of(Store.MEMORY, Store.SQLITE, Store.POSTGRES)) {
      table.store = store;
      if (store != Store.POSTGRES || LocalPostgres.missing().isEmpty()) {
        WorkerRows.addTo(table);
      }
    }
    return List.copyOf(table.sections);
  }

  /** The store of the cluster on which the next sections run. */
  Store store() {
    return store;
  }

  /** Begins rows that have the same usual size. */
  void section(String title, int size) {
    section(title, size, _ -> {});
  }

  /** {@code given} prepares what all the rows need, once for each size. It is not measured. */
  void section(String title, int size, Work given) {
    String where =
        switch (store) {
          case NONE, MEMORY -> "";
          case SQLITE -> " in SQLite";
          case POSTGRES -> " in PostgreSQL";
        };
    sections.add(new Section(title + where, size, store, given, new ArrayList<>()));
  }

  /**
   * Adds work that is repeated, so it must leave nothing that its trial does not close. Let it take
   * steps in proportion to the size: if a step's cost grows with the size, the growth is then 100.
   */
  void row(String title, Work work) {
    add(title, work, /* needsVoters= */ false);
  }

  void rowWithVoters(String title, Work work) {
    add(title, work, /* needsVoters= */ true);
  }

  private void add(String title, Work work, boolean needsVoters) {
    Section section = sections.getLast();
    section.rows().add(new Row(section.title() + ": " + title, work, needsVoters));
  }

  /** A cluster without a store has no workers, whose upkeep would add to the other rows. */
  enum Store {
    NONE,
    MEMORY,
    SQLITE,
    POSTGRES
  }

  /** Throws if the result is wrong. */
  interface Work {
    void run(GrowthTrial trial) throws Exception;
  }

  record Row(String title, Work work, boolean needsVoters) {}

  record Section(String title, int size, Store store, Work given, List<Row> rows) {}
}
