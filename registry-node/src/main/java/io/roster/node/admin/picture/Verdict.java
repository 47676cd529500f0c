package io.roster.node.admin.picture;

import java.util.List;

/**
 * The state of the cluster in words, as one node sees it.
 *
 * @param level {@code good}, {@code busy} (a planned change), {@code warn} or {@code bad}
 * @param headline the most serious finding
 * @param details the other findings
 * @hidden Internal: public only for Roster's own packages.
 */
public record Verdict(String level, String headline, List<String> details) {

  /** All findings in one line. */
  public String line() {
    return details.isEmpty() ? headline : headline + "; " + String.join("; ", details);
  }
}
