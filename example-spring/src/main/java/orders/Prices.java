package orders;

import org.springframework.stereotype.Service;

/** An ordinary bean that workers use. */
@Service
class Prices {
  long centsOf(String item) {
    return item.equals("book") ? 1200 : 100;
  }
}
