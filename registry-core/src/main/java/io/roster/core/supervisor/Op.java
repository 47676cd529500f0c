package io.roster.core.supervisor;

import io.roster.core.identity.Pid;
import io.roster.core.process.StartResult;
import io.roster.core.server.ReplyTo;
import io.roster.core.signal.ExitReason;
import java.util.List;
import java.util.Optional;
import java.util.function.Supplier;

/** The messages of a supervisor. A message whose {@code turn} differs from the child's is stale. */
sealed interface Op {

  record StartChild(ChildSpec spec, ReplyTo<ChildResult> replyTo) implements Op {}

  record TerminateChild(String id, ReplyTo<ChildResult> replyTo) implements Op {}

  record TerminateProcess(Pid pid, ReplyTo<ChildResult> replyTo) implements Op {}

  record RestartChild(String id, ReplyTo<ChildResult> replyTo) implements Op {}

  record DeleteChild(String id, ReplyTo<ChildResult> replyTo) implements Op {}

  record FindChild(String id, ReplyTo<Optional<ChildInfo>> replyTo) implements Op {}

  record ListChildren(ReplyTo<List<ChildInfo>> replyTo) implements Op {}

  record CountChildren(ReplyTo<ChildCounts> replyTo) implements Op {}

  record InitialChildren(ReplyTo<List<ChildSpec>> replyTo) implements Op {}

  record StartEnded(Child child, long turn, StartResult<?> result) implements Op {}

  /** The next step of a child that waits for its back-off, its name or the quorum. */
  record Retry(Child child, long turn, Supplier<Optional<ExitReason>> step) implements Op {}

  record TakeoverEnded() implements Op {}

  record ShutdownTimeout(Child child, long turn) implements Op {}

  /** A significant child has lost its name in a restart. */
  record CheckShutdown(Child child) implements Op {}
}
