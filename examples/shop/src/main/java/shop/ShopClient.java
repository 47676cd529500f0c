package shop;

import io.roster.net.client.RosterClient;

// @start region=client
/** Adds an item to a customer's cart and prints the cart. Arguments: ADDRESSES CUSTOMER ITEM */
public class ShopClient {
  void main(String[] args) {
    try (var client = RosterClient.connect(args[0], new ShopModule())) {
      var cart = client.worker(Cart.TYPE, args[1]);
      int count = cart.call(reply -> new Cart.Add(args[2], 1, reply));
      IO.println(args[1] + " has " + count + " x " + args[2] + ": " + cart.call(Cart.Items::new));
    }
  }
}
// @end
