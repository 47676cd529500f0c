package auctions;

import io.roster.worker.RosterModule;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.context.annotation.Bean;

/** An auction house whose wallets and auctions are workers. Each instance is a Roster node. */
@SpringBootApplication
public class AuctionsApplication {

  public static void main(String[] args) {
    SpringApplication.run(AuctionsApplication.class, args);
  }

  @Bean
  RosterModule auctionHouse() {
    return context -> context.worker(Wallet.TYPE).worker(Auction.TYPE);
  }
}
