package io.roster.core.internal.budget;

import org.jspecify.annotations.Nullable;

/**
 * Chooses which messages of a mailbox are weighed, and lets each stand for those before it. Only
 * tiny messages are skipped, and small or repeated ones in quick succession. Senders share it
 * without a lock, because a race only shifts a sample.
 */
public final class MessageSampler {
  public static final int STRIDE_MAX = 64;

  /** Of messages that are further apart, only tiny ones are skipped. */
  private static final long QUICK_NANOS = 20_000;

  private static final long STRIDE_BYTES_MAX = 64 << 10;

  private static final int TINY_BYTES = 256;
  private static final int TINY_TEXT_LENGTH = 64;

  /** So many tiny messages are too light to be refused. */
  private static final int TINY_SKIPS_MAX = ByteBudget.SMALL_BYTES / TINY_BYTES - 1;

  private int stride = 1;
  private int tinySkipsLeft;
  private int chargedIndex;
  private long lastNanos;
  private long lastBytes;
  private long lastKey;

  /**
   * Whether a message needs no {@link #sample}, because it is tiny and so was a recent sample. A
   * broadcast is slow for each mailbox, so no stride helps its sender.
   */
  public boolean skips(Object message) {
    boolean skips = tinySkipsLeft > 0 && isTiny(message);
    if (skips) {
      tinySkipsLeft--;
    }
    return skips;
  }

  private static boolean isTiny(Object message) {
    return message instanceof String text
        ? text.length() <= TINY_TEXT_LENGTH
        : FixedSize.isSmall(message);
  }

  /**
   * What to charge for the message with this index, which has {@code ahead} others before it. Null
   * while the uncharged ones are too light to matter.
   */
  public @Nullable Weight sample(Weight weight, int index, int ahead) {
    long now = System.nanoTime();
    boolean isRepeated = weight.key() == lastKey;
    long fresh = weight.bytes() - (isRepeated ? weight.sharedBytes() : 0);
    boolean isQuick = now - lastNanos < stride * QUICK_NANOS;
    stride =
        isQuick
            ? Math.clamp(STRIDE_BYTES_MAX / (fresh + 1), 1, Math.min(STRIDE_MAX, 2 * stride))
            : 1;
    int uncharged = Math.clamp(index - chargedIndex, 0, Math.max(0, ahead));
    long total =
        weight.bytes() + Math.min(2 * STRIDE_BYTES_MAX, uncharged * Math.min(fresh, lastBytes));
    tinySkipsLeft = !isQuick && weight.bytes() <= TINY_BYTES ? TINY_SKIPS_MAX : 0;
    lastNanos = now;
    lastBytes = fresh;
    lastKey = weight.key();
    return total < ByteBudget.SMALL_BYTES * Math.max(1L, stride / 8)
        ? null
        : weight.scaledTo(total, isRepeated);
  }

  public void onCharged(int index) {
    chargedIndex = index + 1;
  }

  /** The message may be offered again, and is then no repeat of one that waits. */
  public void onRefused() {
    lastKey = 0;
    tinySkipsLeft = 0;
  }

  /** The distance to the next message that is weighed. */
  public int stride() {
    return stride;
  }
}
