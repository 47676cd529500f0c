package auctions;

import org.springframework.stereotype.Service;

/** An ordinary bean that workers use. */
@Service
class BidRules {

  /** The lowest bid that beats {@code cents}. */
  long minimumAfter(long cents) {
    return cents + 10;
  }
}
