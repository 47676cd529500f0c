/* The founding of a Raft log among the voters. docs/contributors/internals/log.md says where the code differs.
 * Any enabled step may come next or never, which covers delay, loss and splits.
 *
 * DURABLE STATE of a voter. Each change is atomic, and is synced before a message depends on it.
 *   storage id  Random, drawn when the log's folder is created. A Raft member is a name with a storage id [NEW_ID].
 *   copy        Raft's state for one log. A voter without a copy is "empty". A damaged voter is absent, not empty.
 *   lineage     Part of the copy: the id of the attempt that founded the log, and those of the logs that it replaced.
 *               Of two copies, the descendant is newer; within one log, the one with the higher last term and index.
 *               Two logs are "foreign" if neither descends from the other.
 *   retired     The ids of logs in which this voter never runs Raft again. Ancestors of its copy need no entry.
 *   seen        The newest log that its node has heard of, with that log's list of voters. It is kept even without a copy.
 *               Nothing waits for this write, so a crash can lose it.
 *   pledge      An attempt's id with its chair's name and storage id, or none [STORED_PLEDGE].
 * The "chair" is the voter that leads an attempt to found. It keeps the attempt only in memory.
 *
 * MESSAGES. All may be repeated. Raft's messages carry the log's id and both members; others drop them.
 *   Status                     Name, incarnation, storage id, lineage, last term and index, members, retired. Sent regularly.
 *   Seen(log)                  From any node, the reply to a Status that shows an older log or list.
 *   Invite(attempt, statuses)  From the chair to the founders. The attempt's id is random.
 *   Pledge(attempt)            The reply. The voter repeats it until its pledge ends.
 *   Outcome(attempt, seated)   The reply to a Pledge whose attempt is not open. "seated" says that the sender has
 *                              the attempt's log, and that the voter is a member of it.
 *   Fetch, Copy                Transfer a copy in chunks: all entries to a chair, a committed snapshot to a joining voter.
 *
 * RULES. The switch that removes a rule is named in brackets.
 * 1. Invite. The founders are the voters that the chair reaches, and the chair has the first name among them.
 *    First start: none has a copy or has seen a log, and they are all voters in --quorum [FIRST_WITH_ALL]. A majority is
 *    enough [MAJORITY] if the operator has marked each of them as new [EACH_MARK]. A mark counts for one run of its node.
 *    Founding again: they are all voters of the last list that they have seen, whatever --quorum says [ALL_VOTERS], and no
 *    copy is foreign to the newest [LINEAGE]. Also, their storage ids are no majority of the newest copy's voting members
 *    [NO_MAJORITY_LEFT], or one has retired that log or seen its successor. The new log descends from all that they have seen.
 *    Otherwise voters without a leader wait, and say for whom.
 * 2. Pledge. A founder pledges only if its Status is still the quoted one [SAME_STATUS]. So with all pledges, all Statuses
 *    were true when the chair invited. The same write retires the newest copy's lineage, even on an empty voter [RETIRING].
 *    Otherwise one returning directory could revive the replaced log. A chair or pledged voter takes part in no other
 *    attempt [ONE_PLEDGE], runs no Raft [PAUSE], and joins no other log.
 * 3. Found. With all pledges, the chair fetches the newest copy [NEWEST] and applies all its entries, committed or not.
 *    It stores the result as the first snapshot of the new log. That write is the decision; until then it may give up.
 *    Each voter of the list gets a voting seat. An absent one gets a placeholder id, which never votes.
 *    After founding again, the voters warn that changes may be lost. New grants wait 1.1 times the longest lease
 *    that the replaced log may have granted. The wait is part of the snapshot, so that it survives a crash.
 * 4. Join. A voter that is a committed member of a peer's log stores that peer's snapshot, if it is empty or has an
 *    ancestor of that log [LINEAGE]. This ends its pledge. It runs Raft in that log only afterwards.
 *    A voter that has seen a successor of its log runs no Raft until it has joined a newer one [SUCCESSOR].
 * 5. Release. A pledge also ends when the voter with the chair's name, whatever its storage id, replies that the voter
 *    is not seated [RELEASE]. It never ends by a timeout [OUTCOME]. If the storage id is not the chair's, the outcome is
 *    unknown, and the voter retires the attempt's id. That has no switch, because its counterexample takes three faults.
 * 6. Swap. If a voter's storage id is not that of its seat, and it is empty or has this log or an ancestor, the leader
 *    removes the old member and adds a learner [SWAP]. It promotes the learner once that has caught up. It removes a
 *    member only while all other seats vote [ONE_SWAP]. A returning directory of this log keeps its term and vote.
 * 7. Readmit. A voter never joins a foreign log or deletes its own. It reports both. The operator stops it and moves
 *    its log's folder away, and rule 6 admits it [READMISSION].
 *
 * CHECKED in every state, for three voters, any number of crashes and attempts, and FAULTS other faults.
 *   - At most one log can commit.
 *   - If the faults stop and all voters are present, the rules can make all of them vote in one log.
 *   - No first start begins while any voter has a confirmed change.
 *   - A log that can commit has every confirmed change, except under limits A, B and D.
 *   - No attempt begins while a log can commit, unless a founder has retired the newest log.
 *   - Crashes and rival chairs cause no second founding. Nor does one lost directory, if all voters were voting.
 *   - The operator is needed only under limits A and B, or after a directory has returned.
 *   REACH finds a second founding that keeps the change and admits a returned directory.
 *
 * LIMITS
 * A. If all voters are empty and reach no node that has seen a log, they cannot tell that from a first start, and found a foreign log.
 * B. A change can be lost if all directories that have it are away at once, even if they return.
 * C. Pledged voters wait for their chair, or for a new node with its name, unless a peer already has the new log.
 * D. A majority of old directories that return together revive their log, until they reach a node that has seen its successor.
 *    They cannot tell this from an ordinary restart. So after a restart without some voter, grants wait for it for a while.
 *
 * ASSUMED
 *   - Raft is correct. An election with a commit is one step, so there are no terms or uncommitted entries.
 *     Removing a member and adding the learner are one entry.
 *   - A directory returns as it left. An earlier backup has the same storage id, and breaks Raft.
 *   - One node runs for each name. The list does not change, which tenure.pml and the simulator cover.
 *   - A chair or leader reads the Statuses in one step. For a chair, rule 2 justifies this, and a stale Invite is a fault.
 *   - An attempt that is given up releases its voters at once. A later release would only keep them idle.
 *   - Readmission happens only after the faults have stopped.
 *   - There is no time, so the wait of grants is not checked. A founding is shown to be possible, not certain. */

#define VOTERS 3
#define MAJORITY 2
#define FAULTS 2 /* lost directories, returning ones, volumes that are mounted late, and stale Invites */
#define ALL 7    /* a set of voters has one bit for each */

/* A log is its lineage: one bit for its own founding, and one for each ancestor. 0 is no log. */
#define extends(a, b) (((a) & (b)) == (b))
#define areRelated(a, b) (extends(a, b) || extends(b, a))

typedef Copy {
  byte log;
  byte last;         /* stands for Raft's last term and index */
  byte seat[VOTERS]; /* storage ids; 0 is a placeholder */
  byte voting;       /* the seats that are not learners */
  bool hasChange     /* the one change of a client that the model follows */
}

#define OPEN 255
typedef Disk {
  byte id;
  byte pledge; /* 0, OPEN, or the log that the attempt has founded */
  byte chair, chairId;
  byte retired;
  byte seen; /* 0 unless it is newer than the copy */
  Copy copy
}
Disk disk[2 * VOTERS];
#define shelf(v) (VOTERS + v) /* the directory that v had before */

typedef Attempt {
  bool isOpen;
  byte founder[VOTERS]; /* the storage ids of the invited voters */
  byte unchanged;       /* the voters that have not pledged, and whose Status is still as quoted */
  byte missing;         /* the voters that have not pledged */
  byte known;           /* all logs that the founders have seen */
  Copy newest
}
Attempt attempt[2]; /* the last voter is never the first of a majority */

byte faults, foundings;

/* Only for the checks. */
bool isConfirmed, hasReturned, isUnmounted;
bool wasComplete; /* all voters have voted in one log */
bool mayBeLost;   /* one of the limits applies to the change */

/* 0 between steps. */
Disk blank, spare;
byte i, peerOf, p, q, r, round, kept;

#define at(v) disk[v].copy
#define has(set, v) (((set) >> (v)) & 1)
#define size(set) (has(set, 0) + has(set, 1) + has(set, 2))
#define isNewer(a, b) (a.log > b.log || a.log == b.log && a.last > b.last)
#define isChair(v) (v < 2 && attempt[v].isOpen)
#define isFree(v) (!disk[v].pledge && !isChair(v))
#define seats(v, w) (at(v).seat[w] == disk[w].id)

inline assign(to, from) {
  to.log = from.log; to.last = from.last; to.voting = from.voting; to.hasChange = from.hasChange;
  to.seat[0] = from.seat[0]; to.seat[1] = from.seat[1]; to.seat[2] = from.seat[2]
}

inline move(target, source) {
  target.id = source.id; target.pledge = source.pledge; target.chair = source.chair;
  target.chairId = source.chairId; target.retired = source.retired; target.seen = source.seen;
  assign(target.copy, source.copy)
}

inline endPledge(v) {
  disk[v].pledge = 0; disk[v].chair = 0; disk[v].chairId = 0
}

/* Raft. In one step, v is elected by w and commits an entry on both. They may be the same voter. */

#define runs(v) (!extends(disk[v].retired, at(v).log) && (!disk[v].seen || WITHOUT_SUCCESSOR) && (isFree(v) || WITHOUT_PAUSE))
#define follows(w, v) (at(w).log == at(v).log && at(w).last <= at(v).last && seats(v, w))
#define isQuorum(v, w, set) (has(set, v) && has(set, w) && 2 * (1 + (v != w)) > size(set))
#define commits(v, w, set) (runs(v) && runs(w) && follows(w, v) && isQuorum(v, w, set))
#define elects(w, v) commits(v, w, at(v).voting)
#define canLead(v) (elects(0, v) || elects(1, v) || elects(2, v))
#define isMember(v) (at(v).log == at(0).log && at(v).voting == ALL && seats(0, v) && runs(v))
#define isComplete (isMember(0) && isMember(1) && isMember(2))

inline changeStatus(v) {
  attempt[0].unchanged = attempt[0].unchanged & ~(1 << v);
  attempt[1].unchanged = attempt[1].unchanged & ~(1 << v)
}

inline commit(v, w) {
  changeStatus(v);
  changeStatus(w);
  at(v).last++;
  assign(at(w), at(v))
}

inline confirm(v, w) {
  !isConfirmed && commits(v, w, at(v).voting) ->
  at(v).hasChange = true;
  isConfirmed = true;
  commit(v, w)
}

/* The rules. */

#define try(guard, step) if :: guard -> step :: else fi

#define known(v) (disk[v].seen | at(v).log)
#define mayLearn(v, lineage) (lineage != known(v) && extends(lineage, known(v)))
#define tidy(v) disk[v].seen = (disk[v].seen != at(v).log && extends(disk[v].seen, at(v).log) -> disk[v].seen : 0)

#define without(v, x) (at(v).voting & ~(1 << (x)))
#define maySwap(v, w, x) \
  (!seats(v, x) && extends(at(v).log, at(x).log) && commits(v, w, without(v, x)) && \
   (size(without(v, x)) == VOTERS - 1 || WITHOUT_ONE_SWAP) && !WITHOUT_SWAP)
inline swap(v, w, x) {
  at(v).voting = without(v, x);
  at(v).seat[x] = disk[x].id;
  commit(v, w)
}

#define mayPromote(v, w, x) \
  (!has(at(v).voting, x) && x != v && follows(x, v) && at(x).last == at(v).last && \
   commits(v, w, at(v).voting | 1 << (x)))
inline promote(v, w, x) {
  at(v).voting = at(v).voting | 1 << (x);
  commit(v, w)
}

/* Within one log, this is also Raft's replication to a voter that lags. */
#define mayJoin(v, w) \
  (seats(w, v) && isNewer(at(w), at(v)) && (extends(at(w).log, at(v).log) || WITHOUT_LINEAGE) && \
   (isFree(v) || disk[v].pledge == at(w).log))
inline join(v, w) {
  assert(extends(at(w).log, at(v).log));
  assign(at(v), at(w));
  tidy(v);
  changeStatus(v);
  endPledge(v)
}

#define best(c) attempt[c].newest
#define keepsSeat(c, v) (has(best(c).voting, v) && best(c).seat[v] && best(c).seat[v] == attempt[c].founder[v])
#define hasMajorityLeft(c) (2 * (keepsSeat(c, 0) + keepsSeat(c, 1) + keepsSeat(c, 2)) > size(best(c).voting))
#define hasRetired(c, v) (attempt[c].founder[v] && best(c).log && extends(disk[v].retired, best(c).log))
#define isAbandoned(c) (hasRetired(c, 0) || hasRetired(c, 1) || hasRetired(c, 2))
#define hasSeenSuccessor(c, v) (attempt[c].founder[v] && known(v) != best(c).log && extends(known(v), best(c).log))
#define isReplaced(c) (hasSeenSuccessor(c, 0) || hasSeenSuccessor(c, 1) || hasSeenSuccessor(c, 2))
/* A voter is marked until its directory is first replaced. A cluster without marks takes a subset of these steps. */
#define isMarked(v) (!disk[shelf(v)].id)
#define lacksMark(c, v) (attempt[c].founder[v] && !isMarked(v))
#define isDeclared(c) (WITHOUT_EACH_MARK -> isMarked(c) : !lacksMark(c, 0) && !lacksMark(c, 1) && !lacksMark(c, 2))
#define needsAll(c) (attempt[c].known -> !WITHOUT_ALL_VOTERS : !isDeclared(c) && !WITHOUT_FIRST_WITH_ALL)
#define needed(c) (needsAll(c) -> VOTERS : MAJORITY - WITHOUT_MAJORITY)
#define isBase(c, v) (!attempt[c].founder[v] || extends(best(c).log, at(v).log))

inline forget(c) {
  attempt[c].founder[0] = 0; attempt[c].founder[1] = 0; attempt[c].founder[2] = 0;
  attempt[c].isOpen = false; attempt[c].unchanged = 0; attempt[c].missing = 0; attempt[c].known = 0;
  assign(best(c), blank.copy)
}

/* The founders have each other's Statuses. Nothing else changes if the rules forbid this founding. */
inline invite(c, set) {
  for (i : 0 .. VOTERS - 1) {
    attempt[c].founder[i] = has(set, i) * disk[i].id;
    attempt[c].known = attempt[c].known | has(set, i) * known(i);
    try(has(set, i) && (WITHOUT_NEWEST -> at(i).log > best(c).log : isNewer(at(i), best(c))), assign(best(c), at(i)))
  }
  for (i : 0 .. VOTERS - 1) {
    for (peerOf : 0 .. VOTERS - 1) {
      try(has(set, i) && has(set, peerOf) && mayLearn(i, known(peerOf)), disk[i].seen = known(peerOf))
    }
  }
  peerOf = 0;
  if
  :: size(set) >= needed(c) && (!hasMajorityLeft(c) || isAbandoned(c) || isReplaced(c) || WITHOUT_NO_MAJORITY_LEFT) &&
     (isBase(c, 0) && isBase(c, 1) && isBase(c, 2) || WITHOUT_LINEAGE) ->
     for (i : 0 .. VOTERS - 1) {
       assert(!canLead(i) || isAbandoned(c));
       assert(attempt[c].known || !at(i).hasChange)
     }
     attempt[c].isOpen = true;
     attempt[c].missing = set & ~(1 << c);
     attempt[c].unchanged = attempt[c].missing
  :: else -> forget(c)
  fi;
  i = 0
}

#define mayPledge(v, c) \
  (c < 2 && has((WITHOUT_SAME_STATUS -> attempt[c].missing : attempt[c].unchanged), v) && \
   attempt[c].founder[v] == disk[v].id && (isFree(v) || WITHOUT_ONE_PLEDGE))
inline givePledge(v, c) {
  disk[v].pledge = OPEN;
  disk[v].chair = c;
  disk[v].chairId = disk[c].id;
  disk[v].retired = (WITHOUT_RETIRING -> 0 : disk[v].retired | best(c).log);
  attempt[c].missing = attempt[c].missing & ~(1 << v);
  attempt[c].unchanged = attempt[c].unchanged & ~(1 << v)
}

inline close(c, outcome) {
  for (i : 0 .. 2 * VOTERS - 1) {
    disk[i].pledge = (disk[i].pledge == OPEN && disk[i].chair == c -> outcome : disk[i].pledge);
    try(!disk[i].pledge, endPledge(i))
  }
  forget(c);
  i = 0
}

#define mayFound(c) (isChair(c) && !attempt[c].missing)
inline found(c) {
  assert(foundings == 0 || faults > wasComplete);
  assert(foundings < 7);
  mayBeLost = mayBeLost || foundings > 0 && !attempt[c].known;
  at(c).log = attempt[c].known | 1 << foundings;
  tidy(c);
  foundings++;
  at(c).last = 0;
  at(c).voting = ALL;
  at(c).hasChange = best(c).hasChange;
  for (i : 0 .. VOTERS - 1) { at(c).seat[i] = attempt[c].founder[i] }
  changeStatus(c);
  close(c, at(c).log)
}

#define mayRelease(v) \
  (disk[v].pledge && disk[v].pledge != OPEN && !WITHOUT_RELEASE && \
   (disk[v].pledge != at(disk[v].chair).log || !seats(disk[v].chair, v) || WITHOUT_OUTCOME))
inline release(v) {
  if
  :: disk[v].chairId != disk[disk[v].chair].id ->
     disk[v].retired = disk[v].retired | disk[v].pledge
  :: else
  fi;
  endPledge(v)
}

/* The faults. */

/* For a chair, a timeout has the same effect. */
inline crash(v) {
  try(isChair(v), close(v, 0));
  disk[v].pledge = (WITHOUT_STORED_PLEDGE -> 0 : disk[v].pledge)
}

inline wipe(v) {
  kept = (disk[v].id > disk[shelf(v)].id -> disk[v].id : disk[shelf(v)].id);
  move(disk[shelf(v)], disk[v]);
  move(disk[v], blank);
  disk[v].id = kept + !WITHOUT_NEW_ID
}

/* Forgetting the directories that cannot return only saves states. */
inline countFault(v) {
  changeStatus(v);
  mayBeLost = mayBeLost || isConfirmed && !at(0).hasChange && !at(1).hasChange && !at(2).hasChange;
  faults++;
  for (i : 0 .. VOTERS - 1) {
    if
    :: faults == FAULTS ->
       kept = disk[shelf(i)].id; move(disk[shelf(i)], blank); disk[shelf(i)].id = kept
    :: else
    fi
  }
  wasComplete = wasComplete && faults == 1;
  i = 0; kept = 0
}

inline loseDisk(v) {
  crash(v);
  wasComplete = isComplete;
  wipe(v);
  countFault(v)
}

inline returnDisk(v) {
  crash(v);
  move(spare, disk[v]); move(disk[v], disk[shelf(v)]); move(disk[shelf(v)], spare); move(spare, blank);
  hasReturned = true;
  countFault(v)
}

/* The last two voters start without their volumes. The next time, they have them again. */
inline mountLate() {
  for (peerOf : 1 .. 2) {
    crash(peerOf);
    if
    :: isUnmounted -> move(spare, disk[peerOf]); move(disk[peerOf], disk[shelf(peerOf)]); move(disk[shelf(peerOf)], spare)
    :: else -> wipe(peerOf)
    fi;
    changeStatus(peerOf)
  }
  move(spare, blank);
  peerOf = 0;
  hasReturned = isUnmounted;
  mayBeLost = mayBeLost || isUnmounted && (foundings > 1 || isChair(0));
  isUnmounted = true;
  wasComplete = false;
  countFault(1)
}

/* An Invite from Statuses that were never true together. It cannot get all its pledges. */
inline obeyStaleInvite(v) {
  disk[v].retired = disk[v].retired | at(v).log;
  countFault(v)
}

/* The checks. */

inline checkSafety() {
  kept = 0;
  for (p : 0 .. VOTERS - 1) {
    if
    :: canLead(p) ->
       assert(!kept || kept == at(p).log);
       kept = at(p).log;
       assert(!isConfirmed || at(p).hasChange || mayBeLost)
    :: else
    fi
  }
  assert(!(REACH && isComplete && at(0).log == 3 && at(0).hasChange && hasReturned))
}

/* Keeps a log that two voters have. */
inline readmit() {
  for (p : 0 .. VOTERS - 1) {
    for (q : 0 .. VOTERS - 1) {
      if
      :: !areRelated(at(p).log, at(q).log) && at(q).log != at(3 - p - q).log && !WITHOUT_READMISSION ->
         assert(mayBeLost || hasReturned);
         wipe(q)
      :: else
      fi
    }
  }
}

inline checkProgress() {
  for (p : 0 .. 1) { crash(p) }
  round = 0;
  do
  :: isComplete || round == 8 -> break
  :: else ->
     round++;
     readmit();
     for (p : 0 .. VOTERS - 1) {
       try(mayRelease(p), release(p));
       for (q : 0 .. VOTERS - 1) {
         try(mayJoin(p, q), join(p, q));
         if
         :: p != q && elects(q, p) ->
            r = 3 - p - q;
            try(maySwap(p, q, r), swap(p, q, r));
            try(mayPromote(p, q, r), promote(p, q, r))
         :: else
         fi
       }
     }
     try(!isComplete, invite(0, ALL));
     for (p : 0 .. VOTERS - 1) { try(mayPledge(p, 0), givePledge(p, 0)) }
     try(mayFound(0), found(0));
     crash(0)
  od;
  assert(isComplete)
}

/* Over all peers, these are {0, 1, 2}, {0, 1} and {0, 2} for chair 0, and {1, 2} and {1} for chair 1. */
#define invited(c, v) (c + v == 0 -> ALL : (v < c -> 0 : 1 << c | 1 << v))

proctype Pair(byte n, peer, third) {
  do
  :: d_step { n < 2 && isFree(n) && invited(n, peer) -> invite(n, invited(n, peer)) }
  :: d_step { mayPledge(n, peer) -> givePledge(n, peer) }
  :: d_step { mayLearn(n, known(peer)) -> disk[n].seen = known(peer) }
  :: d_step { n == peer && disk[n].seen -> crash(n); disk[n].seen = 0 }
  :: d_step { mayJoin(n, peer) -> join(n, peer) }
  :: d_step { maySwap(n, peer, third) -> swap(n, peer, third) }
  :: d_step { mayPromote(n, peer, peer) -> promote(n, peer, peer) }
  :: d_step { mayPromote(n, peer, third) -> promote(n, peer, third) }
  :: d_step { confirm(n, peer) }
  :: d_step { n == peer && mayFound(n) -> found(n) }
  :: d_step { n == peer && mayRelease(n) -> release(n) }
  :: d_step { n == peer && !isFree(n) -> crash(n) }
  :: d_step { n == peer && faults < FAULTS && !isUnmounted && (foundings || !isFree(n)) -> loseDisk(n) }
  :: d_step { n == peer && faults < FAULTS && !isUnmounted && disk[shelf(n)].id -> returnDisk(n) }
  :: d_step { n == peer && faults < FAULTS && !isUnmounted && n > 0 && runs(n) -> obeyStaleInvite(n) }
  :: d_step { n == 0 && peer == 0 && faults == isUnmounted && (faults || isComplete) -> mountLate() }
  od
}

/* Returning to the first state keeps the result of checkProgress out of the search. */
inline reset() {
  for (p : 0 .. 2 * VOTERS - 1) { move(disk[p], blank); disk[p].id = (p < VOTERS) }
  faults = 0; foundings = 0; p = 0; q = 0; r = 0; round = 0; kept = 0;
  isConfirmed = false; hasReturned = false; isUnmounted = false; wasComplete = false; mayBeLost = false
}

init {
  d_step { reset() }
  atomic {
    run Pair(0, 0, 1); run Pair(0, 1, 2); run Pair(0, 2, 1);
    run Pair(1, 0, 2); run Pair(1, 1, 2); run Pair(1, 2, 0);
    run Pair(2, 0, 1); run Pair(2, 1, 0); run Pair(2, 2, 0)
  }
  do
  :: d_step { checkSafety(); checkProgress(); reset() }
  od
}
