package io.roster.testkit.raft;

import io.roster.node.log.internal.file.LogFolder;
import java.io.Closeable;
import java.io.IOException;

/** Runs a hook before each sync of a file, and another after each sync of the folder. */
public record HookedFolder(LogFolder folder, Runnable beforeSync, Runnable afterRewrite)
    implements LogFolder {
  @Override
  public Closeable lock() throws IOException {
    return folder.lock();
  }

  @Override
  public String path() {
    return folder.path();
  }

  @Override
  public boolean exists(String name) throws IOException {
    return folder.exists(name);
  }

  @Override
  public void rename(String from, String to) throws IOException {
    folder.rename(from, to);
  }

  @Override
  public void delete(String name) throws IOException {
    folder.delete(name);
  }

  @Override
  public void sync() throws IOException {
    folder.sync();
    afterRewrite.run();
  }

  @Override
  public Handle open(String name) throws IOException {
    Handle file = folder.open(name);
    return new Handle() {
      @Override
      public long size() throws IOException {
        return file.size();
      }

      @Override
      public void read(long position, byte[] into, int length) throws IOException {
        file.read(position, into, length);
      }

      @Override
      public void write(long position, byte[] from, int length) throws IOException {
        file.write(position, from, length);
      }

      @Override
      public void sync() throws IOException {
        beforeSync.run();
        file.sync();
      }

      @Override
      public void close() throws IOException {
        file.close();
      }
    };
  }
}
