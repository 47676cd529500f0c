package io.roster.node.log.internal.message;

import io.roster.core.identity.NodeName;
import io.roster.node.log.internal.message.LogMessage.Pledge;
import java.util.List;
import java.util.Optional;
import java.util.random.RandomGenerator;
import java.util.stream.Stream;

/** What a voter stores beside its copy of the log. */
public record VoterRecord(
    VoterId id, List<Long> retired, Optional<Pledge> pledge, int term, Optional<VoterId> vote)
    implements LogRecord {

  /** A new member, which has promised nothing. */
  public static VoterRecord fresh(NodeName name, RandomGenerator random) {
    var id = new VoterId(name, random.nextLong(1, Long.MAX_VALUE));
    return new VoterRecord(id, List.of(), Optional.empty(), 0, Optional.empty());
  }

  public VoterRecord withPledge(Optional<Pledge> next) {
    return new VoterRecord(id, retired, next, term, vote);
  }

  public VoterRecord withTerm(int nextTerm, Optional<VoterId> nextVote) {
    return new VoterRecord(id, retired, pledge, nextTerm, nextVote);
  }

  public VoterRecord retiring(List<Long> logs) {
    var all = Stream.concat(retired.stream(), logs.stream()).distinct().toList();
    return new VoterRecord(id, all, pledge, term, vote);
  }
}
