package io.roster.node.fleet.internal.export.wire;

import static org.assertj.core.api.Assertions.assertThat;
import static org.assertj.core.api.Assertions.assertThatThrownBy;

import com.google.protobuf.ByteString;
import io.roster.core.identity.NodeName;
import io.roster.core.identity.ProcessName;
import io.roster.node.fleet.internal.store.Imported;
import io.roster.node.fleet.internal.store.Kept;
import java.io.ByteArrayInputStream;
import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.time.Instant;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Base64;
import java.util.List;
import java.util.Optional;
import org.junit.jupiter.api.Test;

class ExportFileTest {

  private static final ExportInfo INFO = new ExportInfo("shop", Instant.ofEpochMilli(5), true, 2);
  private static final ProcessName CART = new ProcessName("cart/été");
  private static final Optional<ByteString> EMPTY = Optional.of(ByteString.EMPTY);
  private static final Kept KEPT =
      new Kept("cart", CART, "k", new NodeName("a"), 7, -8, ByteString.copyFromUtf8("other"));
  private static final List<Imported> WORKERS =
      List.of(
          new Imported("job", new ProcessName("nightly"), EMPTY, Optional.empty(), List.of()),
          new Imported("cart", CART, Optional.empty(), EMPTY, List.of(KEPT)));

  /** Every later version must read this. */
  private static final byte[] VERSION_1 =
      Base64.getMimeDecoder()
          .decode(
              """
              iVJPU1RFUg0KGgoAAAABAAAADs11RqEKDAoEc2hvcBAFGAEgAnjqLysAAAASxcyrsBIQCgNqb2IS
              B25pZ2h0bHkaANYjky4AAAAwXAdI9xIuCgRjYXJ0EgpjYXJ0L8OpdMOpIgAqGAoBaxIBYRgHIfj/
              ////////KgVvdGhlcve3u8UAAAACq4tIKBgC15nlnw==
              """);

  private static byte[] write(List<Imported> workers) throws IOException {
    var bytes = new ByteArrayOutputStream();
    var out = new ExportWriter(bytes, INFO);
    for (Imported worker : workers) {
      out.write(worker);
    }
    out.end();
    return bytes.toByteArray();
  }

  private static List<Imported> read(byte[] file) throws IOException {
    var in = new ExportReader(new ByteArrayInputStream(file));
    var workers = new ArrayList<Imported>();
    for (var next = in.next(); next.isPresent(); next = in.next()) {
      workers.add(next.get());
    }
    assertThat(in.info()).isEqualTo(INFO);
    return workers;
  }

  private static void assertRefused(byte[] file, String reason) {
    assertThatThrownBy(() -> read(file))
        .isInstanceOf(BadExportException.class)
        .hasMessageContaining(reason);
  }

  @Test
  void a_file_of_the_first_version_is_read() throws IOException {
    assertThat(read(VERSION_1)).isEqualTo(WORKERS);
  }

  @Test
  void an_empty_state_differs_from_none() throws IOException {
    assertThat(read(write(WORKERS))).isEqualTo(WORKERS);
  }

  @Test
  void a_file_that_ends_anywhere_else_is_refused() {
    assertRefused(new byte[0], "an empty file");
    for (int length = 1; length < VERSION_1.length; length++) {
      assertRefused(Arrays.copyOf(VERSION_1, length), "truncated");
    }
    assertRefused(Arrays.copyOf(VERSION_1, VERSION_1.length + 1), "more bytes follow");
  }

  @Test
  void any_changed_bit_is_refused() {
    for (int bit = 0; bit < 8 * VERSION_1.length; bit++) {
      byte[] file = VERSION_1.clone();
      file[bit / 8] ^= (byte) (1 << (bit % 8));
      int magic = ExportWriter.MAGIC.size();
      assertRefused(
          file, bit / 8 < magic ? "'roster export'" : bit / 8 < magic + 4 ? "version" : "checksum");
    }
  }

  @Test
  void the_failure_of_the_node_is_the_reason() throws IOException {
    var bytes = new ByteArrayOutputStream();

    new ExportWriter(bytes, INFO).fail("the store is away");

    assertRefused(bytes.toByteArray(), "the store is away");
  }

  @Test
  void an_id_that_no_call_could_reach_is_refused() throws IOException {
    var stray = new Imported("order", CART, Optional.empty(), EMPTY, List.of());

    assertRefused(write(List.of(stray)), "expected an id of type order, got: cart/été");
  }
}
