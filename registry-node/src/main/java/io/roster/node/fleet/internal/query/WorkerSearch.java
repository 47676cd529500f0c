package io.roster.node.fleet.internal.query;

import static com.google.common.base.Preconditions.checkArgument;

import com.google.common.base.CharMatcher;
import com.google.common.base.Utf8;
import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.mail.Labels;
import io.roster.node.fleet.internal.shard.Directory;
import io.roster.node.fleet.internal.store.Ownership;
import io.roster.node.fleet.internal.store.ShardId;
import io.roster.node.fleet.internal.store.WorkerStore;
import io.roster.worker.Workers;
import java.util.ArrayList;
import java.util.List;
import java.util.Optional;

/**
 * Finds stored workers without starting them, on the caller's thread. See {@link Workers#exists}.
 */
public record WorkerSearch(StoreReader reader, Directory directory, RowRefresh refresh) {

  static final int PAGE_MAX = 10_000;
  private static final int TEXT_BYTES_MAX = 255;

  public boolean exists(String type, ProcessName name) {
    Optional<Ownership> declared = directory.find(ShardId.declared(name));
    if (declared.isPresent()) {
      return declared.get().type().equals(type);
    }
    return name.value().startsWith(type + "/")
        && reader.find(store -> store.exists(type, name), false);
  }

  public List<String> ids(String type, String prefix, String after, int limit) {
    checkLimit(limit);
    checkText("an id", after);
    checkText("a prefix", prefix);
    reader.requireAllIds();
    String start = type + "/" + prefix;
    var ids = new ArrayList<String>();
    boolean isFirstPage = Directory.BY_BYTES.compare(after, prefix) < 0;
    if (isFirstPage
        && Utf8.encodedLength(start) <= TEXT_BYTES_MAX
        && reader.find(store -> store.exists(type, new ProcessName(start)), false)) {
      ids.add(prefix);
    }
    for (String last = isFirstPage ? start : type + "/" + after; ids.size() < limit; ) {
      String from = last;
      int count = Math.min(PAGE_MAX, limit - ids.size() + 100); // some may be deleted
      List<WorkerStore.Listed> page =
          reader.find(store -> store.scan(type, from, count), List.of());
      page.stream()
          .filter(row -> !row.isDeleted() && row.name().value().startsWith(start))
          .limit(limit - ids.size())
          .forEach(row -> ids.add(idOf(type, row.name())));
      if (page.size() < count || !page.getLast().name().value().startsWith(start)) {
        break;
      }
      last = page.getLast().name().value();
    }
    return List.copyOf(ids);
  }

  public List<String> idsTagged(String type, String tag, String after, int limit) {
    checkLimit(limit);
    checkText("an id", after);
    String label = Labels.tag(type, tag);
    reader.requireAllIds();
    refresh.awaitTags(type);
    return reader
        .find(store -> store.labelled(label, type + "/" + after, limit), List.<ProcessName>of())
        .stream()
        .map(name -> idOf(type, name))
        .toList();
  }

  private static String idOf(String type, ProcessName name) {
    return name.value().substring(type.length() + 1);
  }

  static void checkLimit(int limit) {
    checkArgument(
        limit >= 1 && limit <= PAGE_MAX, "expected a limit of 1 to %s, got: %s", PAGE_MAX, limit);
  }

  private static void checkText(String what, String text) {
    checkArgument(
        CharMatcher.javaIsoControl().matchesNoneOf(text)
            && Utf8.encodedLength(text) <= TEXT_BYTES_MAX,
        "expected %s of at most %s bytes without control characters, got: %s characters",
        what,
        TEXT_BYTES_MAX,
        text.length());
  }
}
