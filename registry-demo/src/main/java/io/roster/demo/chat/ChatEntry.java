package io.roster.demo.chat;

/** A stored post. Sequence numbers start at 1 in each room. */
public record ChatEntry(long sequence, String user, String text) {}
