import io.roster.net.client.NameEntry;
import io.roster.net.client.NameWatch;
import io.roster.net.client.RosterClient;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;

/** Prints the candidates and their leader after each change. The arguments are link addresses. */
public final class Watcher implements NameWatch.Listener {
  private final Map<String, Map<String, String>> names = new TreeMap<>();

  public static void main(String[] addresses) throws InterruptedException {
    try (var client = RosterClient.connect(String.join(",", addresses));
        var _ = client.watch("printer/", new Watcher())) {
      Thread.currentThread().join();
    }
  }

  @Override
  public void onSnapshot(List<NameEntry> entries) {
    names.clear();
    entries.forEach(entry -> names.put(entry.name(), entry.metadata()));
    System.out.println(names);
  }

  @Override
  public void onRegistered(NameEntry entry) {
    names.put(entry.name(), entry.metadata());
    System.out.println(names);
  }

  @Override
  public void onUnregistered(String name) {
    names.remove(name);
    System.out.println(names);
  }
}
