package io.roster.bench.load;

import static java.nio.charset.StandardCharsets.UTF_8;

import java.io.BufferedReader;
import java.io.IOException;
import java.io.InputStreamReader;
import java.lang.management.ManagementFactory;
import java.util.Arrays;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.stream.Collectors;

/**
 * The child's side of a {@link LoadNode}. It reads one request per line from standard input, and
 * replies to each with numbers or a failure.
 */
public class Requests {

  static final String READY = "ready ";
  static final String ANSWER = "answer ";
  static final String FAILURE = "failure ";
  static final String EXIT = "exit";

  static final BufferedReader INPUT = new BufferedReader(new InputStreamReader(System.in, UTF_8));

  private final Map<String, ListRequest> requests = new HashMap<>();

  /** Handles a request. Its argument is empty if it has none. */
  public interface Request {

    double answer(String argument) throws Exception;
  }

  /** Like {@link Request}, with a reply of one or more numbers. */
  public interface ListRequest {

    double[] answer(String argument) throws Exception;
  }

  /** Like {@link Request}, without a result. */
  public interface Action {
    void run(String argument) throws Exception;
  }

  /** Every JVM replies to {@code compiling} with the milliseconds that its JIT has used. */
  public Requests() {
    on("compiling", _ -> ManagementFactory.getCompilationMXBean().getTotalCompilationTime());
  }

  public final void on(String word, Request request) {
    onList(word, argument -> new double[] {request.answer(argument)});
  }

  public final void act(String word, Action action) {
    on(
        word,
        argument -> {
          action.run(argument);
          return 0;
        });
  }

  public final void onList(String word, ListRequest request) {
    requests.put(word, request);
  }

  /** Prints the address that other nodes can join, serves requests, and exits the JVM. */
  public final void serve(String address) throws IOException {
    System.out.println(READY + address);
    for (var line = INPUT.readLine(); line != null && !line.equals(EXIT); line = INPUT.readLine()) {
      String[] words = (line + " ").split(" ", 2);
      try {
        var request = Objects.requireNonNull(requests.get(words[0]), line);
        var numbers = Arrays.stream(request.answer(words[1].strip())).mapToObj(String::valueOf);
        System.out.println(ANSWER + numbers.collect(Collectors.joining(" ")));
      } catch (Exception e) {
        e.printStackTrace(System.err);
        System.out.println(FAILURE + e.toString().replace('\n', ' '));
      }
    }
    System.exit(0);
  }
}
