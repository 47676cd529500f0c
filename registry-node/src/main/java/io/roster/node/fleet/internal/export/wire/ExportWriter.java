package io.roster.node.fleet.internal.export.wire;

import com.google.protobuf.ByteString;
import io.roster.node.fleet.internal.store.Imported;
import io.roster.node.fleet.internal.store.Kept;
import io.roster.proto.export.wire.ExportRecord;
import io.roster.proto.export.wire.ExportWorker;
import java.io.BufferedOutputStream;
import java.io.DataOutputStream;
import java.io.IOException;
import java.io.OutputStream;
import java.util.zip.CRC32C;
import java.util.zip.CheckedOutputStream;

/** Writes an export, as {@code export.proto} describes it. It does not close its stream. */
public final class ExportWriter {

  /** As in PNG, a transfer in text mode changes these bytes. */
  static final ByteString MAGIC = ByteString.fromHex("89524f535445520d0a1a0a");

  /** A change that an older reader must not ignore needs a new version. */
  static final int VERSION = 1;

  private final CRC32C checksum = new CRC32C();
  private final DataOutputStream out;
  private long workers;

  public ExportWriter(OutputStream to, ExportInfo info) throws IOException {
    out =
        new DataOutputStream(
            new CheckedOutputStream(new BufferedOutputStream(to, 64 << 10), checksum));
    MAGIC.writeTo(out);
    out.writeInt(VERSION);
    var start = ExportRecord.newBuilder();
    start
        .getStartBuilder()
        .setCluster(info.cluster())
        .setCreatedMillis(info.created().toEpochMilli())
        .setFrozen(info.isFrozen())
        .setWorkersEstimate(info.workersEstimate());
    write(start);
  }

  public void write(Imported worker) throws IOException {
    var message = ExportWorker.newBuilder().setType(worker.type()).setName(worker.name().value());
    worker.args().ifPresent(message::setArgs);
    worker.state().ifPresent(message::setState);
    for (Kept kept : worker.kept()) {
      message
          .addKeptBuilder()
          .setId(kept.id())
          .setNode(kept.node().value())
          .setSinceMillis(kept.sinceMillis())
          .setBaseHash(kept.baseHash())
          .setState(kept.state());
    }
    write(ExportRecord.newBuilder().setWorker(message));
    workers++;
  }

  /** Completes the export. */
  public void end() throws IOException {
    write(ExportRecord.newBuilder().setEnd(workers));
    out.flush();
  }

  /** Ends the export so that every reader refuses it, with this reason. */
  public void fail(String reason) throws IOException {
    write(ExportRecord.newBuilder().setFailure(reason));
    out.flush();
  }

  private void write(ExportRecord.Builder builder) throws IOException {
    ExportRecord message = builder.build();
    out.writeInt(message.getSerializedSize());
    out.writeInt((int) checksum.getValue());
    message.writeTo(out);
    out.writeInt((int) checksum.getValue());
  }
}
