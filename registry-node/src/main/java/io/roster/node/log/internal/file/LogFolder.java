package io.roster.node.log.internal.file;

import java.io.Closeable;
import java.io.IOException;

/** The file operations under a {@link LogFile}. None of them reacts to an interrupt. */
public interface LogFolder {
  /** Creates the folder durably, unless it exists. */
  default void create() throws IOException {}

  /** Creates the folder if needed, and reserves it until the result is closed. Fails if in use. */
  Closeable lock() throws IOException;

  /** The folder's path, for messages. */
  String path();

  boolean exists(String name) throws IOException;

  /** Creates the file if it is missing. */
  Handle open(String name) throws IOException;

  /** Replaces {@code to} atomically. */
  void rename(String from, String to) throws IOException;

  /** Does nothing if the file is missing. */
  void delete(String name) throws IOException;

  /** Makes earlier creations, renames and deletions durable. */
  void sync() throws IOException;

  /** An open file. */
  interface Handle extends Closeable {
    long size() throws IOException;

    /** Reads exactly {@code length} bytes. */
    void read(long position, byte[] into, int length) throws IOException;

    /** A failure may leave a part of the bytes written. */
    void write(long position, byte[] from, int length) throws IOException;

    /** Makes the bytes and the size durable. After a failure, a repetition proves nothing. */
    void sync() throws IOException;
  }
}
