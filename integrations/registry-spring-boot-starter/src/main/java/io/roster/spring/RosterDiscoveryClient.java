package io.roster.spring;

import java.util.List;
import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.DiscoveryClient;

/** Answers from local memory. Not final, so that aspects can proxy it. Thread-safe. */
class RosterDiscoveryClient implements DiscoveryClient {

  private final ServiceWatch watch;

  RosterDiscoveryClient(ServiceWatch watch) {
    this.watch = watch;
  }

  @Override
  public String description() {
    return "Roster";
  }

  @Override
  public List<ServiceInstance> getInstances(String service) {
    return watch.table().join().instances(service);
  }

  @Override
  public List<String> getServices() {
    return watch.table().join().services();
  }
}
