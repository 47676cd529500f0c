package io.roster.core.process;

/** The code of a plain process. It runs on a dedicated virtual thread. */
@FunctionalInterface
public interface ProcessBody {

  /** Returning exits the process normally. Throwing crashes it. */
  void run(ProcessContext self) throws Exception;
}
