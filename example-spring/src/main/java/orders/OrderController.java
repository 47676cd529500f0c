package orders;

import io.roster.worker.Workers;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

// @start region=controller
@RestController
record OrderController(Workers workers) {

  @PostMapping("/orders/{id}/{item}")
  long add(@PathVariable String id, @PathVariable String item) {
    return workers.worker(Order.TYPE, id).call(reply -> new Order.Add(item, reply));
  }
}
// @end
