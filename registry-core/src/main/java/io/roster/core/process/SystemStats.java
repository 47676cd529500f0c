package io.roster.core.process;

/**
 * The counters of a {@link ProcessSystem}.
 *
 * @param aliases active aliases, including those of remote calls
 * @param remoteRelations links and monitors to and from other nodes
 * @param zombies dead processes whose code still runs
 * @param refusedMessages total messages rejected by full mailboxes
 * @param expiredCalls total calls dropped because the caller had stopped waiting
 */
public record SystemStats(
    int processes,
    int names,
    int aliases,
    int remoteRelations,
    int zombies,
    long refusedMessages,
    long expiredCalls) {

  /** The waiting {@code messages} of all processes, and those of the process that has the most. */
  public record Mailboxes(long messages, int longest) {}
}
