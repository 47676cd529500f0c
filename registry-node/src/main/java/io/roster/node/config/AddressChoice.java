package io.roster.node.config;

import static com.google.common.base.Preconditions.checkArgument;
import static java.util.stream.Collectors.joining;

import com.google.common.net.InetAddresses;
import java.net.Inet4Address;
import java.net.InetAddress;
import java.util.List;
import java.util.Set;
import java.util.function.Predicate;
import java.util.regex.Pattern;

/**
 * The address that a node advertises if it listens on all interfaces. Pure.
 *
 * @param alternatives the candidates that are as good as the chosen one
 */
record AddressChoice(Candidate chosen, List<Candidate> alternatives) {

  /** Interfaces that container engines and hypervisors create for their own guests. */
  private static final Pattern FOR_GUESTS =
      Pattern.compile(
          "br-\\p{XDigit}{12}"
              + "|(docker|podman|cni|virbr|lxcbr|lxdbr|incusbr|flannel|cilium_|kube-|tunl|vxlan\\.cal).*");

  /** An address of one of the machine's interfaces. */
  record Candidate(String device, InetAddress address, boolean isUp) {

    private boolean isIpv4() {
      return address instanceof Inet4Address;
    }

    boolean isForGuests() {
      return FOR_GUESTS.matcher(device).matches();
    }

    boolean isDialable() {
      return !address.isLoopbackAddress() && (isIpv4() || !address.isLinkLocalAddress());
    }

    @Override
    public String toString() {
      return InetAddresses.toAddrString(address) + " (" + device + ")";
    }
  }

  /**
   * Applies preferences in order, and skips each that no remaining candidate meets. A tie goes to
   * the machine's first IPv4 address, if that is still a candidate.
   *
   * @param machine in the order in which the system lists them
   * @param sources the addresses from which the machine's routes reach the seeds
   * @throws IllegalArgumentException if there is no candidate, for any other tie, or if no route
   *     leads to a seed and only bridges for guests remain
   */
  static AddressChoice of(
      List<Candidate> machine, Set<InetAddress> seeds, Set<InetAddress> sources) {
    var all = machine.stream().filter(Candidate::isDialable).toList();
    checkArgument(
        !all.isEmpty(),
        "expected an address to advertise, got: only loopback and link-local addresses");
    var best = prefer(all, it -> sources.contains(it.address()));
    best = prefer(best, it -> !it.isForGuests());
    best = prefer(best, it -> seeds.contains(it.address()));
    best = prefer(best, Candidate::isUp);
    best = prefer(best, it -> !it.address().isLinkLocalAddress());
    best = prefer(best, Candidate::isIpv4);
    var first = best.getFirst();
    var candidates = best.stream().map(Candidate::toString).collect(joining(", "));
    checkArgument(
        !first.isForGuests() || seeds.isEmpty() || !sources.isEmpty(),
        "expected the address that other nodes connect to (--advertise), got: none, and no route"
            + " leads to a seed from %s",
        candidates);
    var others = best.stream().filter(it -> !it.address().equals(first.address())).toList();
    checkArgument(
        others.isEmpty() || all.stream().filter(Candidate::isIpv4).limit(1).anyMatch(first::equals),
        "expected the address that other nodes connect to (--advertise), got: none, and this"
            + " machine has several: %s",
        candidates);
    return new AddressChoice(first, others);
  }

  private static List<Candidate> prefer(List<Candidate> all, Predicate<Candidate> isBetter) {
    var better = all.stream().filter(isBetter).toList();
    return better.isEmpty() ? all : better;
  }
}
