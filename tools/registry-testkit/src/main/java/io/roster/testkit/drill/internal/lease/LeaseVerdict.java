package io.roster.testkit.drill.internal.lease;

import com.google.gson.Gson;
import io.roster.testkit.drill.internal.LeaseStage;

/** The result of a {@link LeaseDrill}. */
public record LeaseVerdict(int leases, int leasesLost, int overlaps, int falseAbsences)
    implements LeaseStage.Verdict {
  static LeaseVerdict parse(String json) {
    return new Gson().fromJson(json, LeaseVerdict.class);
  }

  @Override
  public boolean isPass() {
    return leasesLost == 0 && overlaps == 0 && falseAbsences == 0;
  }

  @Override
  public String summary() {
    return "%d leases of healthy holders: %d lost, %d overlaps of leaders, %d false absences"
        .formatted(leases, leasesLost, overlaps, falseAbsences);
  }
}
