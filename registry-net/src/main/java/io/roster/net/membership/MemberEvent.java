package io.roster.net.membership;

/**
 * A membership change. Up and Down alternate for each incarnation. The Down of an earlier
 * incarnation precedes the Up of a later one.
 */
public sealed interface MemberEvent {

  /** The member after the change. */
  Member member();

  /** The member joined, or returned after it was declared dead. */
  record Up(Member member) implements MemberEvent {}

  /** The member failed, left or was replaced by a later incarnation. */
  record Down(Member member) implements MemberEvent {}

  /** The member is suspected to have failed; it still counts as up. */
  record Suspected(Member member) implements MemberEvent {}

  /** The member refuted the suspicion. */
  record Refuted(Member member) implements MemberEvent {}

  /** The member's metadata changed. */
  record Updated(Member member) implements MemberEvent {}
}
