package io.roster.testkit.agent;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.nio.charset.StandardCharsets;
import java.util.function.Consumer;
import org.slf4j.Logger;
import org.slf4j.LoggerFactory;

/** Reads a drill's commands from standard input. */
public final class AgentInput {

  private static final Logger LOG = LoggerFactory.getLogger(AgentInput.class);

  private AgentInput() {}

  /** Passes every command to {@code agent} on a new thread. */
  public static void listen(String thread, Consumer<AgentLine> agent) {
    Thread.ofPlatform().daemon().name(thread).start(() -> readAll(agent));
  }

  /** Passes every command to {@code agent} until the input ends. */
  public static void readAll(Consumer<AgentLine> agent) {
    try {
      var in = new BufferedReader(new InputStreamReader(System.in, StandardCharsets.UTF_8));
      for (var line = in.readLine(); line != null; line = in.readLine()) {
        AgentLine.parse(line).ifPresent(command -> perform(agent, command));
      }
    } catch (IOException e) {
      LOG.debug("cannot read commands from the drill: {}", e.getMessage());
    }
  }

  private static void perform(Consumer<AgentLine> agent, AgentLine command) {
    try {
      agent.accept(command);
    } catch (RuntimeException e) {
      LOG.warn("drill command failed: {}", command, e);
    }
  }
}
