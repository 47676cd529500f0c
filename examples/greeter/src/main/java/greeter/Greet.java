package greeter;

import io.roster.core.server.ReplyTo;

/** A request for a greeting. The reply is a String. */
public record Greet(String who, ReplyTo<String> replyTo) {}
