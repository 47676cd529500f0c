package io.roster.node.leases.internal.transfer;

import com.google.common.collect.Iterables;
import io.roster.node.leases.internal.message.LeaseKey;
import io.roster.node.leases.internal.message.LeaseMessage;
import io.roster.node.leases.internal.message.LeaseMessage.Copy;
import io.roster.node.leases.internal.message.LeaseMessage.Delivered;
import io.roster.node.leases.internal.message.LeaseMessage.Piece;
import io.roster.node.leases.internal.message.LeaseMessage.Want;
import io.roster.node.leases.internal.message.LeaseVersion;
import io.roster.node.leases.internal.message.LeasedName;
import io.roster.node.leases.internal.message.NameVersions;
import java.util.Collection;
import java.util.Collections;
import java.util.Comparator;
import java.util.HashMap;
import java.util.Iterator;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.PriorityQueue;
import java.util.Queue;
import java.util.Set;
import java.util.function.Consumer;

/**
 * The records whose names one peer wants. The smallest difference goes first, so that it never
 * waits for a large one. They do not take turns, because both nodes keep a further copy of the
 * names of each record that is under way.
 */
public final class NameUploads {
  private static final int UNCOUNTED = -1;

  private final Consumer<LeaseMessage> send;
  private final int pieceNames;
  private final Map<LeaseKey, Upload> active = new HashMap<>();
  private final Queue<Upload> smallestFirst =
      new PriorityQueue<>(
          Comparator.<Upload>comparingInt(it -> it.size).thenComparingLong(it -> it.id));

  /** This node's records. */
  public interface Source {
    /** None if the lease has ended. */
    Collection<LeasedName> names(LeaseKey key);

    /**
     * Called when the peer has been sent all names. Returns the rest of the record, if it is live.
     */
    Optional<Copy> finish(LeaseKey key);
  }

  public NameUploads(Consumer<LeaseMessage> send, int pieceNames) {
    this.send = send;
    this.pieceNames = pieceNames;
  }

  public boolean isActive(LeaseKey key) {
    return active.containsKey(key);
  }

  public boolean isIdle() {
    return active.isEmpty();
  }

  public void received(Want want) {
    var upload = new Upload(want);
    Optional.ofNullable(active.put(want.key(), upload)).ifPresent(smallestFirst::remove);
    smallestFirst.add(upload);
  }

  /** Sends the next piece. It must not be idle. */
  public void step(Source source) {
    while (smallestFirst.element().size == UNCOUNTED) {
      Upload added = smallestFirst.remove();
      added.size = added.lacking(source.names(added.key)).size();
      smallestFirst.add(added);
    }
    Upload upload = smallestFirst.element();
    if (upload.pieces.hasNext() || upload.startPass(source.names(upload.key))) {
      upload.sendPiece();
    } else {
      active.remove(smallestFirst.remove().key);
      upload.finish(source);
    }
  }

  private final class Upload {
    final LeaseKey key;
    int size = UNCOUNTED;
    Iterator<List<LeasedName>> pieces = Collections.emptyIterator();
    private final long id;
    private final Set<LeaseVersion> theirs;
    private int passNames = Integer.MAX_VALUE;

    Upload(Want want) {
      key = want.key();
      id = want.id();
      theirs = want.known().toSet();
    }

    /**
     * Each pass sends what has changed during the one before. Returns false for the last, which is
     * small or no smaller than that one, and goes at once.
     */
    boolean startPass(Collection<LeasedName> names) {
      List<LeasedName> lacking = lacking(names);
      boolean isShrinking = lacking.size() < passNames;
      passNames = lacking.size();
      pieces = Iterables.partition(lacking, pieceNames).iterator();
      return isShrinking && passNames > pieceNames;
    }

    List<LeasedName> lacking(Collection<LeasedName> names) {
      return names.stream().filter(it -> !theirs.contains(it.version())).toList();
    }

    void sendPiece() {
      List<LeasedName> names = pieces.next();
      names.forEach(name -> theirs.add(name.version()));
      send.accept(new Piece(key, id, names));
    }

    void finish(Source source) {
      while (pieces.hasNext()) {
        sendPiece();
      }
      source.names(key).forEach(name -> theirs.remove(name.version()));
      send.accept(new Delivered(key, id, NameVersions.of(theirs), source.finish(key)));
    }
  }
}
