package io.roster.testkit.bank;

import io.roster.worker.ModuleContext;
import io.roster.worker.RosterModule;

/** Installs the accounts if the property {@value #PROPERTY} is "on". */
public final class BankModule implements RosterModule {
  public static final String PROPERTY = "roster.drill.bank";

  @Override
  public String name() {
    return "bank";
  }

  @Override
  public void install(ModuleContext context) {
    if ("on".equals(System.getProperty(PROPERTY))) {
      context.worker(BankAccount.TYPE);
    }
  }
}
