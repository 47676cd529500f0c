package io.roster.bench.discovery;

import static java.nio.charset.StandardCharsets.UTF_8;

import io.etcd.jetcd.ByteSequence;
import io.etcd.jetcd.Client;
import io.etcd.jetcd.KV;
import io.etcd.jetcd.KeyValue;
import io.etcd.jetcd.Watch;
import io.etcd.jetcd.kv.GetResponse;
import io.etcd.jetcd.kv.TxnResponse;
import io.etcd.jetcd.op.Cmp;
import io.etcd.jetcd.op.CmpTarget;
import io.etcd.jetcd.op.Op;
import io.etcd.jetcd.options.CompactOption;
import io.etcd.jetcd.options.GetOption;
import io.etcd.jetcd.options.PutOption;
import io.etcd.jetcd.options.WatchOption;
import io.etcd.jetcd.support.CloseableClient;
import io.etcd.jetcd.support.Observers;
import io.etcd.jetcd.watch.WatchEvent;
import io.etcd.jetcd.watch.WatchResponse;
import io.roster.bench.load.BenchTls;
import io.roster.net.tls.Certificates;
import java.io.File;
import java.time.Duration;
import java.util.List;
import java.util.concurrent.CompletableFuture;
import java.util.function.Consumer;
import javax.net.ssl.SSLException;

/** Uses jetcd. A name is a key with a lease, which a transaction creates if it is absent. */
final class EtcdServices implements ServiceClient {
  private final Client client;
  private final KV keys;

  /** It uses the first of the servers that replies. */
  EtcdServices(List<String> servers) throws SSLException {
    BenchTls tls = BenchTls.ofThisJvm().orElse(null);
    String scheme = tls == null ? "http://" : "https://";
    String[] urls = servers.stream().map(scheme::concat).toArray(String[]::new);
    var builder = Client.builder().loadBalancerPolicy("pick_first").endpoints(urls);
    if (tls != null) {
      File certificate = tls.client().resolve(Certificates.CERTIFICATE).toFile();
      File key = tls.client().resolve(Certificates.KEY).toFile();
      builder
          .authority(BenchTls.HOST)
          .sslContext(it -> it.trustManager(tls.authority().toFile()).keyManager(certificate, key));
    }
    client = builder.build();
    keys = client.getKVClient();
  }

  @Override
  public Owner lease(Duration timeToLive) {
    long id = client.getLeaseClient().grant(timeToLive.toSeconds()).join().getID();
    CloseableClient renewals = client.getLeaseClient().keepAlive(id, Observers.observer(_ -> {}));
    PutOption leased = PutOption.builder().withLeaseId(id).build();
    return new Owner() {
      @Override
      public CompletableFuture<Boolean> register(String name) {
        var isAbsent = new Cmp(encode(name), Cmp.Op.EQUAL, CmpTarget.version(0));
        Op put = Op.put(encode(name), encode(ADDRESS), leased);
        return keys.txn().If(isAbsent).Then(put).commit().thenApply(TxnResponse::isSucceeded);
      }

      @Override
      public void unregister(String name) {
        keys.delete(encode(name)).join();
      }

      @Override
      public Runnable lock(String name) {
        ByteSequence held = client.getLockClient().lock(encode(name), id).join().getKey();
        return () -> client.getLockClient().unlock(held).join();
      }

      @Override
      public void end() {
        renewals.close();
        client.getLeaseClient().revoke(id).join();
      }
    };
  }

  @Override
  public void compact() {
    long revision = read("none/").join().getHeader().getRevision();
    keys.compact(revision, CompactOption.builder().withCompactPhysical(true).build()).join();
  }

  @Override
  public int list(String prefix) {
    return read(prefix).join().getKvs().size();
  }

  private CompletableFuture<GetResponse> read(String prefix) {
    return keys.get(
        encode(prefix), GetOption.builder().withSerializable(true).isPrefix(true).build());
  }

  @Override
  public CompletableFuture<Runnable> watch(String prefix, Consumer<String> onName) {
    return read(prefix)
        .thenCompose(
            found -> follow(prefix, found, it -> onName.accept(it.getKey().toString(UTF_8))));
  }

  private CompletableFuture<Runnable> follow(
      String prefix, GetResponse found, Consumer<KeyValue> onPut) {
    found.getKvs().forEach(onPut);
    var created = new CompletableFuture<Boolean>();
    Consumer<WatchResponse> listener =
        response -> {
          created.complete(true);
          for (WatchEvent event : response.getEvents()) {
            if (event.getEventType() == WatchEvent.EventType.PUT) {
              onPut.accept(event.getKeyValue());
            }
          }
        };
    long next = found.getHeader().getRevision() + 1;
    WatchOption rest =
        WatchOption.builder().withRevision(next).withCreateNotify(true).isPrefix(true).build();
    Watch.Watcher watcher = client.getWatchClient().watch(encode(prefix), rest, listener);
    return created.thenApply(_ -> watcher::close);
  }

  private static ByteSequence encode(String text) {
    return ByteSequence.from(text, UTF_8);
  }
}
