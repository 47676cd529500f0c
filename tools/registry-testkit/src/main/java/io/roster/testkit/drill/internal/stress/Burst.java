package io.roster.testkit.drill.internal.stress;

import java.util.Locale;

/** The work of the noisy neighbour. All of it is within the documented limits. */
public enum Burst {
  REPLIES("200 replies of 2 MB over a link", true, it -> it.fetchOverLink(200, 2_000_000)),
  REASONS("500 exit reasons of 1 MB", false, it -> it.exitWithReasons(500, 1_000_000)),
  CLIENT("300 replies of 500 kB to a client", true, it -> it.fetch(300, 500_000)),
  RECORDS("20 calls with 900,000 records", true, it -> it.sendRecords(20, 900_000)),
  BODIES("200 admin bodies of 1 MB", true, it -> it.postBodies(200, 1_000_000)),
  MEMBERS("40 lists of 100,000 members", true, it -> it.listMembers(40, 100_000)),
  PAGES("all pages of 4 lists of 50,000", false, it -> it.readPages(50_000)),
  WATCHES("5,000 names, 1,000 unread watches", false, it -> it.ignoreWatches(1_000, 5_000)),
  EXITS("20,000 named processes exit", false, it -> it.exitAtOnce(20_000)),
  STANDBY("50,000 standby children", false, it -> it.standBy(50_000));

  @FunctionalInterface
  interface Work {
    Tally run(Neighbour neighbour) throws InterruptedException;
  }

  final String description;

  /** Whether the nodes may refuse a part of the work. */
  final boolean isRefusable;

  @SuppressWarnings("ImmutableEnumChecker") // the lambdas have no state
  final Work work;

  Burst(String description, boolean isRefusable, Work work) {
    this.description = description;
    this.isRefusable = isRefusable;
    this.work = work;
  }

  @Override
  public String toString() {
    return name().toLowerCase(Locale.ROOT);
  }
}
