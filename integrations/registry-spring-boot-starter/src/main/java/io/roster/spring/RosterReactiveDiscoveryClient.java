package io.roster.spring;

import org.springframework.cloud.client.ServiceInstance;
import org.springframework.cloud.client.discovery.ReactiveDiscoveryClient;
import reactor.core.publisher.Flux;
import reactor.core.publisher.Mono;

/**
 * Answers from local memory, and never blocks. Not final, so that aspects can proxy it.
 * Thread-safe.
 */
class RosterReactiveDiscoveryClient implements ReactiveDiscoveryClient {

  private final ServiceWatch watch;

  RosterReactiveDiscoveryClient(ServiceWatch watch) {
    this.watch = watch;
  }

  @Override
  public String description() {
    return "Roster";
  }

  @Override
  public Flux<ServiceInstance> getInstances(String service) {
    return Mono.fromFuture(watch::table).flatMapIterable(table -> table.instances(service));
  }

  @Override
  public Flux<String> getServices() {
    return Mono.fromFuture(watch::table).flatMapIterable(ServiceTable::services);
  }
}
