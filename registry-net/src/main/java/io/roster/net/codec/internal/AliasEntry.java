package io.roster.net.codec.internal;

/** A registered type, with its name on the wire and its codec. */
public record AliasEntry(String alias, Class<?> type, MessageBody body) {}
