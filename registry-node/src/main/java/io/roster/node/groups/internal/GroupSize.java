package io.roster.node.groups.internal;

/** A row of {@code GET /groups}. The components are JSON keys. */
public record GroupSize(String scope, String group, int members, int local) {}
