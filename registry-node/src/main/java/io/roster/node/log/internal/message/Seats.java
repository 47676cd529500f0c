package io.roster.node.log.internal.message;

import io.microraft.MembershipChangeMode;
import io.microraft.RaftEndpoint;
import io.microraft.model.groupop.UpdateRaftGroupMembersOp;
import io.microraft.model.log.RaftGroupMembersView;
import io.roster.core.identity.NodeName;
import java.util.Collection;
import java.util.List;
import java.util.function.Predicate;
import java.util.stream.Stream;

/**
 * The members of Raft since the entry at {@code index}. It is also the operation of that entry.
 *
 * @param newcomers the learners that have never voted. The others replace a lost disk, and their
 *     names stay in the list meanwhile. Entries that release 6 has stored lack this component
 */
public record Seats(
    long index, List<VoterId> voting, List<VoterId> learners, List<NodeName> newcomers)
    implements RaftGroupMembersView, UpdateRaftGroupMembersOp {
  public static final Seats NONE = new Seats(0, List.of(), List.of(), List.of());

  /** The list of voters, by name. It counts for quorum leases and foundings. */
  public List<NodeName> voters() {
    return all().stream()
        .map(VoterId::name)
        .filter(it -> !newcomers.contains(it))
        .sorted()
        .toList();
  }

  public List<VoterId> all() {
    return Stream.concat(voting.stream(), learners.stream()).toList();
  }

  public boolean has(VoterId id) {
    return voting.contains(id) || learners.contains(id);
  }

  public boolean isMajority(Predicate<VoterId> counts) {
    return 2 * voting.stream().filter(counts).count() > voting.size();
  }

  public Seats at(long entry) {
    return new Seats(entry, voting, learners, newcomers);
  }

  public Seats without(NodeName name) {
    Predicate<VoterId> stays = it -> !it.name().equals(name);
    return new Seats(
        index,
        voting.stream().filter(stays).toList(),
        learners.stream().filter(stays).toList(),
        newcomers.stream().filter(it -> !it.equals(name)).toList());
  }

  /** Replaces any member of the same name. */
  public Seats with(VoterId id, boolean votes) {
    Seats rest = without(id.name());
    var grown =
        Stream.concat((votes ? rest.voting : rest.learners).stream(), Stream.of(id)).toList();
    if (votes) {
      return new Seats(index, grown, rest.learners, rest.newcomers);
    }
    var added = Stream.of(id.name()).filter(it -> !voters().contains(it));
    return new Seats(
        index, rest.voting, grown, Stream.concat(rest.newcomers.stream(), added).toList());
  }

  @Override
  public long getLogIndex() {
    return index;
  }

  @Override
  public Collection<RaftEndpoint> getMembers() {
    return List.copyOf(all());
  }

  @Override
  public Collection<RaftEndpoint> getVotingMembers() {
    return List.copyOf(voting);
  }

  /** The library reads this and the mode only to stop a removed member, which the host does. */
  @Override
  public RaftEndpoint getEndpoint() {
    return voting.getFirst();
  }

  @Override
  public MembershipChangeMode getMode() {
    return MembershipChangeMode.ADD_LEARNER;
  }
}
