package io.roster.demo.replay;

import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.core.server.ReplyTo;
import io.roster.demo.chat.ChatEntry;
import io.roster.demo.chat.ChatRoom;
import io.roster.demo.chat.PostOutcome;
import io.roster.net.client.ClientTarget;
import io.roster.net.client.RosterClient;
import java.time.Duration;
import java.util.function.Function;

/** Calls rooms by their global names. The timeout applies to each attempt. */
public record ClientRooms(RosterClient client, Duration timeout) implements Replay.Rooms {

  @Override
  public PostAttempt post(String room, ChatEntry entry) {
    CallResult<PostOutcome> result =
        ask(
            room,
            replyTo -> new ChatRoom.Post(entry.sequence(), entry.user(), entry.text(), replyTo));
    return switch (result) {
      case CallResult.Replied<PostOutcome>(PostOutcome outcome) -> attempt(outcome);
      case CallResult.Failed<PostOutcome>(CallFailure failure) -> attempt(failure);
    };
  }

  public <R> CallResult<R> ask(String room, Function<ReplyTo<R>, ChatRoom.Message> request) {
    return client.call(ClientTarget.global(room), request, timeout);
  }

  private static PostAttempt attempt(PostOutcome outcome) {
    return switch (outcome) {
      case PostOutcome.Applied _, PostOutcome.Repeated _ -> new PostAttempt.Acknowledged();
      case PostOutcome.OutOfSequence(long expected, long got) ->
          new PostAttempt.Refused("the room expects post %d, got: %d".formatted(expected, got));
      case PostOutcome.Conflicting(long sequence) ->
          new PostAttempt.Refused("the room has another post %d".formatted(sequence));
    };
  }

  static PostAttempt attempt(CallFailure failure) {
    if (failure instanceof CallFailure.TooLarge || failure instanceof CallFailure.NotEncodable) {
      return new PostAttempt.Refused(failure.toString());
    }
    return failure.certainlyNotRun()
        ? new PostAttempt.NotYet(failure.toString())
        : new PostAttempt.Unknown(failure.toString());
  }
}
