package io.roster.node.hazelcast.port;

import io.roster.net.options.Cookie;
import io.roster.net.tls.Certificates;
import java.util.Optional;

/**
 * The credentials of a Hazelcast member. Without certificates, connections are not encrypted.
 *
 * @hidden Internal: public only for Roster's own packages.
 */
public record MemberSecurity(Cookie secret, Optional<Certificates> certificates) {}
