package io.roster.net.membership.internal.discovery;

import io.netty.buffer.Unpooled;
import io.netty.handler.codec.dns.DefaultDnsRawRecord;
import io.netty.handler.codec.dns.DnsRecordType;
import io.roster.fuzz.Fuzz;
import java.io.IOException;
import java.util.List;
import org.junit.jupiter.api.Test;

class DiscoveryFuzzTest {

  @Test
  void service_records() {
    byte[] record = {0, 10, 0, 1, 27, 89, 2, 'n', '1', 4, 't', 'e', 's', 't', 0};

    Fuzz.decoder(
        List.of(record),
        bytes ->
            DnsLookup.read(
                new DefaultDnsRawRecord(
                    "_roster.test", DnsRecordType.SRV, 60, Unpooled.wrappedBuffer(bytes))),
        IOException.class);
  }
}
