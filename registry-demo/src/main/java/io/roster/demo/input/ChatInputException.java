package io.roster.demo.input;

/** The input is missing or malformed. */
public final class ChatInputException extends Exception {

  private static final long serialVersionUID = 1L;

  ChatInputException(String message) {
    super(message);
  }
}
