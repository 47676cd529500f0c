package io.roster.bench.scale;

/**
 * What one node pays, on average, with its formula. Bytes are the payload that it sends, plus what
 * the database sends to it. A packet is a datagram or a TCP segment with data.
 *
 * <p>The shape of each formula follows from the protocols. The sizes of messages and objects, and
 * all CPU times, are fitted to measurements.
 */
enum Cost {
  IDLE_GOSSIP("idle: gossip", "B/s"),
  IDLE_LINKS("idle: links", "B/s"),
  IDLE_HAZELCAST("idle: Hazelcast", "B/s"),
  IDLE_DATABASE("idle: database", "B/s"),
  IDLE_PACKETS("idle: packets", "1/s"),
  IDLE_CPU("idle: CPU", "ms/s"),
  CONNECTIONS("TCP connections", ""),
  THREADS("threads", ""),
  NAME_PACKETS("name: packets", ""),
  NAME_BYTES("name: traffic", "B"),
  NAME_CPU("name: CPU", "µs"),
  NAME_HEAP("name: heap", "B"),
  WORKER_PACKETS("running worker: packets", ""),
  WORKER_BYTES("running worker: traffic", "B"),
  WORKER_CPU("running worker: CPU", "µs"),
  WORKER_HEAP("running worker: heap", "B"),
  ID_HEAP("stored id: heap", "B"),
  REST_BYTES("one of each, at rest: traffic", "B/min");

  final String title;
  final String unit;

  Cost(String title, String unit) {
    this.title = title;
    this.unit = unit;
  }

  double predict(int nodes, boolean hasDatabase) {
    double n = nodes;
    double probing = 1 - 1.4 / n;
    // The commands that an idle node sends to partitions of the memory store on other nodes.
    double commands = hasDatabase ? 0 : 1.5 * 61 * (1 - 1 / n);
    return switch (this) {
      case IDLE_GOSSIP -> 1_450 * probing;
      case IDLE_LINKS -> 70 * (n - 1);
      case IDLE_HAZELCAST -> 170 * (n - 1) + 142 * commands;
      case IDLE_DATABASE -> 45 * n + 5_000;
      case IDLE_PACKETS -> 20 * probing + 5 * (n - 1) + (hasDatabase ? 18 : 2 * commands);
      case IDLE_CPU -> 60;
      case CONNECTIONS -> 4 * (n - 1) + (hasDatabase ? 2 : 0);
      case THREADS -> 65;
      case NAME_PACKETS -> 1 + 2 / n;
      case NAME_BYTES -> 80 + 580 / n;
      case NAME_CPU -> 30 + 550 / n;
      case NAME_HEAP -> 150 + 1_150 / n;
      case WORKER_PACKETS -> 1 + 5 / n;
      case WORKER_BYTES -> 35 + 1_200 / n;
      case WORKER_CPU -> 30 + 1_200 / n;
      case WORKER_HEAP -> 150 + (hasDatabase ? 2_200 : 3_500) / n;
      case ID_HEAP -> hasDatabase ? 0 : 1_260 / n;
      case REST_BYTES -> 660 / n;
    };
  }
}
