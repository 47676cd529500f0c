package io.roster.testlog;

import java.io.OutputStream;
import java.nio.charset.StandardCharsets;

/** Keeps the last bytes of a log. Thread-safe. */
final class LogTail extends OutputStream {

  private final byte[] ring;
  private long written;

  LogTail(int bytesMax) {
    ring = new byte[bytesMax];
  }

  @Override
  public synchronized void write(int value) {
    ring[(int) (written++ % ring.length)] = (byte) value;
  }

  synchronized void clear() {
    written = 0;
  }

  synchronized String take() {
    var kept = new byte[(int) Math.min(written, ring.length)];
    long dropped = written - kept.length;
    for (int i = 0; i < kept.length; i++) {
      kept[i] = ring[(int) ((dropped + i) % ring.length)];
    }
    clear();
    return (dropped == 0 ? "" : "[" + dropped + " bytes left out]\n")
        + new String(kept, StandardCharsets.UTF_8);
  }
}
