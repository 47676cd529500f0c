package shop;

import io.roster.worker.ModuleContext;
import io.roster.worker.RosterModule;

// @start region=module
/** The workers of the shop. Nodes and clients use the same module. */
public class ShopModule implements RosterModule {
  @Override
  public void install(ModuleContext context) {
    context.worker(Cart.TYPE);
  }
}
// @end
