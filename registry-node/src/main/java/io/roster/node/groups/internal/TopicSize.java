package io.roster.node.groups.internal;

/** A row of {@code GET /topics}. The components are JSON keys. */
public record TopicSize(String topic, int subscribers) {}
