package io.roster.node.names.wire;

import static org.assertj.core.api.Assertions.assertThat;

import com.google.protobuf.ByteString;
import io.roster.fuzz.Fuzz;
import io.roster.net.wire.WireException;
import io.roster.node.names.claim.SampleClaims;
import io.roster.node.names.internal.StoreAnswer;
import io.roster.node.names.internal.StoreOperation;
import io.roster.node.names.internal.StoredName;
import java.util.List;
import java.util.Set;
import java.util.stream.Stream;
import org.junit.jupiter.api.Test;

/** Fuzzes the decoders of name messages and store records. */
class NamesFuzzTest {

  @Test
  void messages_between_nodes() {
    Fuzz.codec(
        NamesCodecTest.messages().map(message -> NamesCodec.encode(message).toByteArray()).toList(),
        bytes -> NamesCodec.decode(ByteString.copyFrom(bytes)),
        message -> NamesCodec.encode(message).toByteArray(),
        WireException.class);
  }

  @Test
  void operations_of_the_store() {
    Fuzz.codec(
        NamesCodecTest.operations().map(StoreCodec::encode).toList(),
        StoreCodec::decodeOperation,
        StoreCodec::encode,
        WireException.class);
  }

  @Test
  void records_of_the_store() {
    var claim = SampleClaims.claim("a", 3, 7);

    Fuzz.codec(
        Stream.of(
                new StoredName.Held(claim), new StoredName.Freed(SampleClaims.NAME, 3, claim.id()))
            .map(StoreCodec::encode)
            .toList(),
        StoreCodec::decodeStored,
        StoreCodec::encode,
        WireException.class);
  }

  @Test
  void answers_of_the_store() {
    var claim = SampleClaims.claim("a", 3, 7);

    Fuzz.codec(
        Stream.of(
                new StoreAnswer.Granted(claim),
                new StoreAnswer.Taken(claim),
                new StoreAnswer.Ended(claim.id(), 4),
                new StoreAnswer.Released())
            .map(StoreCodec::encode)
            .toList(),
        StoreCodec::decodeAnswer,
        StoreCodec::encode,
        WireException.class);
  }

  @Test
  void batches_of_operations_and_their_answers() throws Exception {
    var claim = SampleClaims.claim("a", 3, 7);
    var take = new StoreOperation.Take(claim, Set.of(claim.id()));
    List<StoreOperation> operations =
        List.of(take, take, new StoreOperation.Release(SampleClaims.NAME, claim.id()));
    List<StoreAnswer> answers =
        List.of(
            new StoreAnswer.Granted(claim.withEpoch(9)),
            new StoreAnswer.Granted(SampleClaims.claim("b", 3, 7)),
            new StoreAnswer.Released());
    byte[] encoded = StoreCodec.encodeAnswers(operations, answers);

    assertThat(StoreCodec.decodeAnswers(operations, encoded)).isEqualTo(answers);
    Fuzz.codec(
        List.of(StoreCodec.encodeOperations(operations)),
        StoreCodec::decodeOperations,
        StoreCodec::encodeOperations,
        WireException.class);
    Fuzz.codec(
        List.of(encoded),
        bytes -> StoreCodec.decodeAnswers(operations, bytes),
        decoded -> StoreCodec.encodeAnswers(operations, decoded),
        WireException.class);
  }

  @Test
  void forwarded_operations() {
    Fuzz.codec(
        Stream.of(
                new StoreFrame.Submit(1, new StoreOperation.Find(SampleClaims.NAME)),
                new StoreFrame.Answer(2, new StoreAnswer.Granted(SampleClaims.claim("a", 3, 7))),
                new StoreFrame.Answer(3, new StoreAnswer.Unavailable("closed")))
            .map(frame -> frame.encode().toByteArray())
            .toList(),
        bytes -> StoreFrame.decode(ByteString.copyFrom(bytes)),
        frame -> frame.encode().toByteArray(),
        WireException.class);
  }
}
