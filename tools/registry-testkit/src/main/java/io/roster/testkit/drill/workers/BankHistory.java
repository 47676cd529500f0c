package io.roster.testkit.drill.workers;

import io.roster.testkit.bank.AccountBook;
import io.roster.testkit.bank.TransferResults;
import java.util.List;
import java.util.Map;

/**
 * What a bank drill has observed.
 *
 * @param books the final state of each account, in the order of their numbers
 * @param ticksDue for each account with a standing order, the ticks that were due before its end
 * @param problems failures of the cluster to make progress
 */
record BankHistory(
    long moneyBefore,
    List<TransferResults> transfers,
    List<AccountBook> books,
    Map<Integer, Long> ticksDue,
    int faults,
    List<String> problems) {}
