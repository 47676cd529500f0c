package io.roster.node.admin.internal;

import com.google.gson.Gson;
import com.google.gson.GsonBuilder;
import com.google.gson.Strictness;

/** Configures JSON once, so that a filter sees a row as the response shows it. */
public final class AdminGson {
  public static final Gson COMPACT =
      new GsonBuilder()
          .disableHtmlEscaping()
          .serializeNulls()
          .setStrictness(Strictness.STRICT)
          .create();

  private AdminGson() {}
}
