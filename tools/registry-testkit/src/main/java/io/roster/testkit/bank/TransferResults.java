package io.roster.testkit.bank;

import io.roster.core.server.CallFailure;
import io.roster.core.server.CallResult;
import io.roster.testkit.journal.Entries;

/**
 * The numbers of one client's transfers from one account, by what the client was told.
 *
 * @param refused failed as certainly not run
 * @param unknown failed in any other way, so each may have run once
 * @param wrongReplies acknowledgements that carried the number of another transfer
 */
public record TransferResults(
    String client,
    int account,
    Entries acknowledged,
    Entries refused,
    Entries unknown,
    long wrongReplies) {

  public static TransferResults none(String client, int account) {
    return new TransferResults(client, account, Entries.NONE, Entries.NONE, Entries.NONE, 0);
  }

  public TransferResults with(long number, CallResult<Long> result) {
    return switch (result) {
      case CallResult.Replied<Long>(Long reply) ->
          new TransferResults(
              client,
              account,
              acknowledged.with(number),
              refused,
              unknown,
              wrongReplies + (reply == number ? 0 : 1));
      case CallResult.Failed<Long>(CallFailure failure) when failure.certainlyNotRun() ->
          new TransferResults(
              client, account, acknowledged, refused.with(number), unknown, wrongReplies);
      case CallResult.Failed<Long> _ ->
          new TransferResults(
              client, account, acknowledged, refused, unknown.with(number), wrongReplies);
    };
  }
}
