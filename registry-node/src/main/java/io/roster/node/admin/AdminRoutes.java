package io.roster.node.admin;

import java.util.Map;

/**
 * Registers HTTP routes on the admin port. Use it only while the module is being installed. If a
 * later version of Roster adds the same route, the module's route keeps working.
 */
public interface AdminRoutes {

  /**
   * Adds a GET route.
   *
   * @param path starts with a slash; {@code {name}} matches one segment
   * @throws IllegalArgumentException if the path is taken or malformed
   */
  void get(String path, Handler handler);

  /** Adds a POST route; see {@link #get}. */
  void post(String path, Handler handler);

  /** Adds a DELETE route; see {@link #get}. */
  void delete(String path, Handler handler);

  /** Handles a request on its own virtual thread. May block. */
  @FunctionalInterface
  interface Handler {

    /**
     * Returns a record, list, map or value to send as JSON, or an {@link Answer} or {@link Text}.
     *
     * @throws IllegalArgumentException for status 400 with the exception's message
     * @throws Exception for status 500
     */
    Object answer(Request request) throws Exception;
  }

  /**
   * A request: its decoded path parameters, the first value of each query parameter, and the body.
   */
  record Request(Map<String, String> segments, Map<String, String> query, String body) {

    /** Returns a path parameter. */
    public String segment(String name) {
      var value = segments.get(name);
      if (value == null) {
        throw new IllegalArgumentException("expected " + name + " in the path, got: nothing");
      }
      return value;
    }

    /** Returns a query parameter that must be present. */
    public String required(String name) {
      var value = query.get(name);
      if (value == null || value.isEmpty()) {
        throw new IllegalArgumentException(
            "expected the query parameter " + name + ", got: nothing");
      }
      return value;
    }

    /** Returns a query parameter, or the default. */
    public String optional(String name, String otherwise) {
      return query.getOrDefault(name, otherwise);
    }

    /** Returns an integer query parameter, or the default. */
    public long number(String name, long otherwise) {
      var value = query.get(name);
      if (value == null) {
        return otherwise;
      }
      try {
        return Long.parseLong(value);
      } catch (NumberFormatException e) {
        throw new IllegalArgumentException(
            "expected " + name + " to be a whole number, got: \"" + value + "\"", e);
      }
    }
  }

  /** A response with an explicit HTTP status. */
  record Answer(int status, Object body) {

    public static Answer notFound(String message) {
      return new Answer(404, Map.of("error", message));
    }

    public static Answer conflict(String message) {
      return new Answer(409, Map.of("error", message));
    }
  }

  /** A response body that is not JSON. */
  record Text(String contentType, String text) {}
}
