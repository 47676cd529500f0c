package io.roster.testkit.drill.internal.lease;

import com.google.gson.Gson;
import com.google.gson.JsonObject;

/** The result of a {@link LeaseDrill}. */
public record LeaseVerdict(int leases, int leasesLost, int overlaps, int falseAbsences) {
  private static final Gson JSON = new Gson();

  static LeaseVerdict parse(String json) {
    return JSON.fromJson(json, LeaseVerdict.class);
  }

  public boolean isPass() {
    return leasesLost == 0 && overlaps == 0 && falseAbsences == 0;
  }

  public String toJson() {
    JsonObject json = JSON.toJsonTree(this).getAsJsonObject();
    json.addProperty("verdict", isPass() ? "pass" : "fail");
    return json.toString();
  }

  public String summary() {
    return "%d leases of healthy holders: %d lost, %d overlaps of leaders, %d false absences"
        .formatted(leases, leasesLost, overlaps, falseAbsences);
  }
}
