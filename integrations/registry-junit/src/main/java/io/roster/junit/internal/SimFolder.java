package io.roster.junit.internal;

import io.roster.node.log.internal.file.FirstStartMark;
import io.roster.node.log.internal.file.LogFolder;
import java.io.Closeable;
import java.io.EOFException;
import java.io.IOException;
import java.io.UncheckedIOException;
import java.nio.file.NoSuchFileException;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.BitSet;
import java.util.List;
import java.util.Map;
import java.util.TreeMap;
import java.util.random.RandomGenerator;

/**
 * A folder in memory that can fail, be full, and lose what was not synced. Thread-safe. Stop its
 * user before a kill or a power cut, which cannot prevent that user from opening files again.
 */
public final class SimFolder implements LogFolder {
  private static final int SECTOR = 512;

  private final Map<String, Inode> files = new TreeMap<>();
  private final Map<String, Inode> durableFiles = new TreeMap<>();
  private final List<Runnable> unsyncedNames = new ArrayList<>();
  private long operationsLeft = Long.MAX_VALUE;
  private long capacity = Long.MAX_VALUE;
  private long syncs;
  private int process;
  private boolean isLocked;

  /** Lets this many changes and syncs succeed. Later ones fail until a kill or a power cut. */
  public synchronized void failAfter(long operations) {
    operationsLeft = operations;
  }

  /** Limits the total size of the files. A write beyond it stores what fits, and fails. */
  public synchronized void setCapacity(long bytes) {
    capacity = bytes;
  }

  public synchronized long usedBytes() {
    return files.values().stream().mapToLong(it -> it.size).sum();
  }

  /** Counts the syncs of files and of the folder. */
  public synchronized long syncs() {
    return syncs;
  }

  /** Declares that the cluster is new, as an operator does before its first start. */
  public SimFolder markFirstStart() {
    try {
      FirstStartMark.put(this);
      sync();
      return this;
    } catch (IOException e) {
      throw new UncheckedIOException(e);
    }
  }

  /** A snapshot of the disk, as a backup or a cloned machine has it. */
  public synchronized SimFolder copy() {
    var copy = new SimFolder();
    files.forEach(
        (name, file) -> {
          var twin = new Inode();
          twin.write(0, file.cached, file.size);
          twin.dirty.stream().forEach(twin::persist);
          twin.durableSize = twin.size;
          copy.files.put(name, twin);
        });
    copy.durableFiles.putAll(copy.files);
    return copy;
  }

  /** Ends the process: its lock and handles are gone. Unsynced changes stay in the cache. */
  public synchronized void kill() {
    process++;
    isLocked = false;
    operationsLeft = Long.MAX_VALUE;
  }

  /** Ends the process, and keeps a random subset of the unsynced sectors and directory changes. */
  public synchronized void powerCut(RandomGenerator random) {
    kill();
    for (Runnable change : unsyncedNames) {
      if (random.nextBoolean()) {
        change.run();
      }
    }
    unsyncedNames.clear();
    files.clear();
    files.putAll(durableFiles);
    files.values().forEach(it -> it.powerCut(random));
  }

  @Override
  public synchronized Closeable lock() throws IOException {
    if (isLocked) {
      throw new IOException("another node is using this log");
    }
    isLocked = true;
    int holder = process;
    return () -> unlock(holder);
  }

  private synchronized void unlock(int holder) {
    if (holder == process) {
      isLocked = false;
    }
  }

  @Override
  public String path() {
    return "simulated";
  }

  @Override
  public synchronized boolean exists(String name) {
    return files.containsKey(name);
  }

  @Override
  public synchronized Handle open(String name) throws IOException {
    Inode known = files.get(name);
    if (known != null) {
      return new OpenFile(known);
    }
    operate();
    var created = new Inode();
    files.put(name, created);
    unsyncedNames.add(() -> durableFiles.put(name, created));
    return new OpenFile(created);
  }

  @Override
  public synchronized void rename(String from, String to) throws IOException {
    operate();
    Inode moved = files.remove(from);
    if (moved == null) {
      throw new NoSuchFileException(from);
    }
    files.put(to, moved);
    unsyncedNames.add(
        () -> {
          durableFiles.remove(from);
          durableFiles.put(to, moved);
        });
  }

  @Override
  public synchronized void delete(String name) throws IOException {
    operate();
    if (files.remove(name) != null) {
      unsyncedNames.add(() -> durableFiles.remove(name));
    }
  }

  @Override
  public synchronized void sync() throws IOException {
    operate();
    syncs++;
    unsyncedNames.forEach(Runnable::run);
    unsyncedNames.clear();
  }

  private void operate() throws IOException {
    if (operationsLeft-- <= 0) {
      throw new IOException("Input/output error");
    }
  }

  private static final class Inode {
    final BitSet dirty = new BitSet();

    /** Sectors whose sync has failed. */
    final BitSet abandoned = new BitSet();

    byte[] cached = new byte[0];
    byte[] durable = new byte[0];
    int size;
    int durableSize;

    void write(int position, byte[] from, int length) {
      size = Math.max(size, position + length);
      if (size > cached.length) {
        cached = Arrays.copyOf(cached, 2 * Math.ceilDiv(size, SECTOR) * SECTOR);
        durable = Arrays.copyOf(durable, cached.length);
      }
      System.arraycopy(from, 0, cached, position, length);
      dirty.set(position / SECTOR, Math.ceilDiv(position + length, SECTOR));
      abandoned.clear(position / SECTOR, Math.ceilDiv(position + length, SECTOR));
    }

    void persist(int sector) {
      System.arraycopy(cached, sector * SECTOR, durable, sector * SECTOR, SECTOR);
    }

    void powerCut(RandomGenerator random) {
      int keptOfFour = random.nextInt(5);
      boolean exposesGarbage = random.nextBoolean();
      for (int sector : dirty.stream().toArray()) {
        if (random.nextInt(4) < keptOfFour) {
          persist(sector);
        } else if (exposesGarbage && sector * SECTOR >= durableSize) {
          byte[] garbage = new byte[SECTOR];
          random.nextBytes(garbage);
          System.arraycopy(garbage, 0, durable, sector * SECTOR, SECTOR);
        }
      }
      dirty.clear();
      size =
          switch (random.nextInt(4)) {
            case 0 -> durableSize;
            case 1 -> random.nextInt(durableSize, size + 1);
            default -> size;
          };
      durableSize = size;
      Arrays.fill(durable, size, durable.length, (byte) 0);
      cached = durable.clone();
    }
  }

  private final class OpenFile implements Handle {
    private final Inode inode;
    private final int opener = process;
    private boolean isClosed;

    OpenFile(Inode inode) {
      this.inode = inode;
    }

    @Override
    public long size() throws IOException {
      synchronized (SimFolder.this) {
        checkOpen();
        return inode.size;
      }
    }

    @Override
    public void read(long position, byte[] into, int length) throws IOException {
      synchronized (SimFolder.this) {
        if (position + length > size()) {
          throw new EOFException();
        }
        System.arraycopy(inode.cached, (int) position, into, 0, length);
      }
    }

    @Override
    public void write(long position, byte[] from, int length) throws IOException {
      synchronized (SimFolder.this) {
        checkOpen();
        operate();
        long free = Math.max(0, capacity - usedBytes());
        int fitting = Math.clamp(inode.size - position + free, 0, length);
        if (fitting > 0) {
          inode.write((int) position, from, fitting);
        }
        if (fitting < length) {
          throw new IOException("No space left on device");
        }
      }
    }

    /** As on Linux, a failure leaves the bytes readable, but no later sync writes them. */
    @Override
    public void sync() throws IOException {
      synchronized (SimFolder.this) {
        checkOpen();
        inode.dirty.andNot(inode.abandoned);
        inode.abandoned.or(inode.dirty);
        operate();
        syncs++;
        inode.dirty.stream().forEach(inode::persist);
        inode.abandoned.andNot(inode.dirty);
        inode.dirty.clear();
        inode.durableSize = inode.size;
      }
    }

    @Override
    public void close() {
      synchronized (SimFolder.this) {
        isClosed = true;
      }
    }

    private void checkOpen() throws IOException {
      if (isClosed || opener != process) {
        throw new IOException("the file is closed");
      }
    }
  }
}
