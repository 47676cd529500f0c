package io.roster.node.internal;

import static java.util.stream.Collectors.toSet;

import io.roster.net.membership.Member;
import io.roster.node.config.HostPort;
import io.roster.node.quorum.internal.protocol.MajorityInput;
import io.roster.node.quorum.internal.protocol.MajorityList;
import java.net.InetSocketAddress;
import java.util.ArrayList;
import java.util.List;
import java.util.function.Supplier;
import java.util.function.UnaryOperator;
import java.util.stream.Stream;

/**
 * Decides whether a node has found enough others for a first majority list.
 *
 * @param unresolved the seeds without an address. The name of a stopped container has none
 * @param remembered the addresses of the peers of earlier runs
 */
record SeedCount(
    List<InetSocketAddress> seeds, List<String> unresolved, List<InetSocketAddress> remembered) {

  /**
   * Needs most of the seeds, and some other node if it remembers any.
   *
   * @param ask returns the addresses at which a node answers that knows this one. A seed may have
   *     another address than the one that it advertises
   */
  MajorityInput.Seeds count(
      InetSocketAddress own,
      Supplier<List<Member>> members,
      UnaryOperator<List<InetSocketAddress>> ask) {
    List<InetSocketAddress> counted = inFamilyOf(own);
    int total = counted.size() + unresolved.size();
    var silent = new ArrayList<>(counted);
    up(members).forEach(it -> silent.remove(it.gossipAddress()));
    if (!silent.isEmpty() && 2 * (counted.size() - silent.size()) <= total) {
      silent.removeAll(ask.apply(List.copyOf(silent)));
    }
    // After the questions, so that it has the nodes that have answered.
    List<Member> up = up(members);
    List<String> absent = List.of();
    if (total > 0 && 2 * (counted.size() - silent.size()) <= total) {
      absent = Stream.concat(texts(silent), unresolved.stream()).toList();
    } else if (up.size() == 1) {
      absent = texts(remembered).limit(MajorityList.SIZE_MAX).toList();
    }
    return new MajorityInput.Seeds(
        absent.isEmpty(), absent, up.stream().map(Member::id).collect(toSet()));
  }

  private static List<Member> up(Supplier<List<Member>> members) {
    return members.get().stream().filter(Member::isUp).toList();
  }

  /** A name such as localhost has an IPv4 and an IPv6 address, and is still one seed. */
  private List<InetSocketAddress> inFamilyOf(InetSocketAddress own) {
    var family = own.getAddress().getClass();
    var alike = seeds.stream().filter(it -> family.isInstance(it.getAddress())).toList();
    return (alike.isEmpty() ? seeds : alike).stream().distinct().toList();
  }

  private static Stream<String> texts(List<InetSocketAddress> addresses) {
    return addresses.stream().map(it -> HostPort.of(it).toString());
  }
}
