package io.roster.demo.input;

/** One line of the input. */
public record ChatPost(String room, String user, String text) {}
