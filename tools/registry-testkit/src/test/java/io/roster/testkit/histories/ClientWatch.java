package io.roster.testkit.histories;

import io.roster.core.identity.Pid;
import io.roster.net.client.NameEntry;
import io.roster.net.client.NameWatch;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.concurrent.ConcurrentHashMap;
import java.util.function.Function;

/** Records a client's watch of all names, each in the journal of its seed. */
final class ClientWatch implements NameWatch.Listener {
  final Map<String, Pid> owners = new ConcurrentHashMap<>();

  private final Function<String, NameJournal> journals;
  private Fact.Client place;

  ClientWatch(int client, Function<String, NameJournal> journals) {
    this.journals = journals;
    place = new Fact.Client(client, 0);
  }

  @Override
  public void onSnapshot(List<NameEntry> names) {
    place = new Fact.Client(place.number(), place.snapshot() + 1);
    owners.clear();
    names.forEach(this::onRegistered);
  }

  @Override
  public void onRegistered(NameEntry entry) {
    var before = Optional.ofNullable(owners.put(entry.name(), entry.owner()));
    record(entry.name(), before, Optional.of(entry.owner()));
  }

  @Override
  public void onUnregistered(String name) {
    record(name, Optional.ofNullable(owners.remove(name)), Optional.empty());
  }

  private void record(String name, Optional<Pid> before, Optional<Pid> now) {
    if (!before.equals(now)) {
      journals.apply(name).add(new Fact.Heard(place, name, before, now));
    }
  }
}
