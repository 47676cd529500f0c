package io.roster.testkit.quorum;

import java.time.Duration;
import java.util.random.RandomGenerator;

/** A fault of one node that never ends. */
enum Sickness {
  LOSS,
  FLAPPING,
  SLOW_PROCESSOR,
  SLOW_LINK,
  THIN_LINK,
  NO_LARGE_PACKETS,
  NO_UDP,
  DEAF,
  MUTE,
  PAUSES,
  POWER_LOSS;

  /** Begins the fault with a random strength, which it returns in words. */
  String begin(LanHost host, RandomGenerator random) {
    LanSim lan = host.lan;
    return switch (this) {
      case LOSS -> {
        host.loss = random.nextInt(5, 61) / 100.0;
        yield "loses " + host.loss;
      }
      case FLAPPING -> {
        int down = random.nextInt(300, 5_000);
        int period = down + random.nextInt(300, 4_000);
        lan.every(period, () -> cut(host, down));
        yield "is cut off for %d of %d ms".formatted(down, period);
      }
      case SLOW_PROCESSOR -> {
        host.node.taskTime = Duration.ofMillis(random.nextInt(2, 15));
        yield "takes " + host.node.taskTime + " for each task";
      }
      case SLOW_LINK -> {
        host.delayMillis = random.nextInt(50, 1_000);
        yield "delays packets by " + host.delayMillis + " ms";
      }
      case THIN_LINK -> {
        host.bitsPerSecond = random.nextInt(32_000, 512_000);
        yield "has " + host.bitsPerSecond + " bit/s";
      }
      case NO_LARGE_PACKETS -> {
        host.dropsLarge = true;
        yield "drops large packets";
      }
      case NO_UDP -> {
        int down = random.nextInt(7_000);
        host.dropsUdp = true;
        cut(host, down);
        yield "returns without UDP after " + down + " ms";
      }
      case DEAF -> {
        host.isDeaf = true;
        yield "receives nothing";
      }
      case MUTE -> {
        host.isMute = true;
        yield "sends nothing";
      }
      case PAUSES -> {
        int pause = random.nextInt(300, random.nextBoolean() ? 1_500 : 5_000);
        int period = pause + random.nextInt(100, 2_000);
        lan.every(period, () -> host.pause(pause));
        yield "pauses for %d of %d ms".formatted(pause, period);
      }
      case POWER_LOSS -> {
        host.setCut(true);
        host.kill();
        yield "has lost power";
      }
    };
  }

  private static void cut(LanHost host, int millis) {
    host.setCut(true);
    host.lan.after(millis, () -> host.setCut(false));
  }
}
