/* MajorityMachine, ListKeeper and ListCopy: however the majority list changes, no poll overlooks a lease.
 * Any enabled step may come next or never, which covers delay, loss, splits and crashes.
 * .ci/models sets REACH and the switch of each rule to 0 or 1. With REACH, progress fails an assertion.
 *
 * tenure.pml checks the times of a lease. Here there is one lease, which runs until the step expire.
 * Any node may act as the keeper at any time. A set of the three nodes is a mask of bits. */
#define has(set, v) (((set) >> (v)) & 1)
#define size(set) (has(set, 0) + has(set, 1) + has(set, 2))
#define all(set, test) ((!has(set, 0) || test(0)) && (!has(set, 1) || test(1)) && (!has(set, 2) || test(2)))
#define TERMS 2
#define CHANGES 3

/* The copy of each node. No members means no list. */
byte members[3];
byte stamp[3];    /* 4 * term + version */
byte promised[3];
byte outdated;    /* these copies have node 0 with its incarnation before the restart */
#define term(v) (stamp[v] / 4)
#define incarnations(v) (members[v] | (has(outdated, v) && !WITHOUT_SAME_INCARNATIONS) << 3)

byte keeper[TERMS + 1]; /* one more than the node that has drawn the term */
byte changes;

/* Node 0 restarts once. */
mtype = { NOT_YET, WITH_DISK, EMPTY }
mtype restart = NOT_YET;
byte silent;
byte unsure;      /* these nodes pass the silence on with their list. No switch: three nodes do not need that. */
#define forgetful (restart == EMPTY && has(outdated, 0) && !WITHOUT_FORGOTTEN)
#define isEnough(set, list, forgot) ((set) == (list) || 2 * size((set) & (list) & ~(forgot)) > size(list))

/* The poll that begins the lease. */
byte polled;
byte granted;
bit grantedForgetful;
byte listing;     /* the nodes that list the lease */
bool isLeased;

#define put(set, v, value) set = set & ~(1 << (v)) | (value) << (v)
byte i; /* 0 between steps */

inline grant(v) {
  has(members[v], v) && !has(silent, v) && !has(granted, v) && (!polled || polled == incarnations(v)) && !isLeased ->
  polled = incarnations(v);
  put(granted, v, 1);
  put(listing, v, 1);
  grantedForgetful = grantedForgetful || v == 0 && forgetful;
  if
  :: isEnough(granted, members[v], grantedForgetful) -> isLeased = true; polled = 0; granted = 0; grantedForgetful = 0
  :: else
  fi
}

/* A later poll of node n gets the replies of the nodes q. */
#define replies(v) (!has(silent, v) && (incarnations(v) == incarnations(n) || WITHOUT_SAME_LIST))
inline poll(n, q) {
  isLeased && (q & ~members[n]) == 0 && all(q, replies) && isEnough(q, members[n], forgetful) ->
  assert(q & listing);
  assert(!(REACH && changes == CHANGES && restart == EMPTY && term(n) == TERMS))
}

inline expire() {
  silent || unsure ->
  isLeased = false; polled = 0; granted = 0; grantedForgetful = 0; listing = 0; silent = 0; unsure = 0
}

/* The new list has all leases, so a member that was added in this run needs no silence. */
inline review(v) {
  if
  :: has(unsure, v) -> put(silent, v, 1)
  :: !has(unsure, v) && has(members[v], v) && (v != 0 || !has(outdated, 0)) -> put(silent, v, 0)
  :: else
  fi
}

inline adopt(v, from) {
  members[from] && (stamp[from] > stamp[v] || !members[v]) ->
  members[v] = members[from];
  stamp[v] = stamp[from];
  promised[v] = (promised[from] > promised[v] -> promised[from] : promised[v]);
  put(outdated, v, has(outdated, from));
  put(listing, v, has(listing, v) | (has(listing, from) && !WITHOUT_INHERITANCE));
  put(unsure, v, has(unsure, from));
  review(v)
}

/* The members q consent to the question of node n in term t. */
#define consents(v, t) (!has(q, v) || !has(silent, v) && members[v] && stamp[v] == stamp[n] \
                        && (promised[v] <= t || WITHOUT_PROMISE))
#define hasConsent(t) ((q & ~members[n]) == 0 && consents(0, t) && consents(1, t) && consents(2, t) \
                       && (isEnough(q, members[n], forgetful) || WITHOUT_CONSENT))

inline publish(n, q, next) {
  put(listing, n, (q & listing) != 0);
  put(unsure, n, 0);
  members[n] = next;
  put(outdated, n, has(outdated, n) && has(members[n], 0))
}

/* The keeper stamps the same members with its term. This rule has no switch, because only four nodes need it. */
inline beginTerm(n, q, t) {
  !keeper[t] && term(n) < t && hasConsent(t) ->
  for (i : 0 .. 2) { promised[i] = (has(q, i) && promised[i] < t -> t : promised[i]) }
  i = 0;
  keeper[t] = n + 1;
  stamp[n] = 4 * t;
  publish(n, q, members[n])
}

inline change(n, q, nodes) {
  keeper[term(n)] == n + 1 && hasConsent(term(n)) && changes < CHANGES &&
  members[n] != (nodes) && (size(nodes) == 1 || WITHOUT_ONE_NODE) ->
  changes++;
  stamp[n]++;
  publish(n, q, members[n] ^ (nodes))
}

/* The limit that the manual states: half of the members of an outdated list must not forget. */
#define survives(v) (!has(members[v], 0) || members[v] == 7)
#define mayForget (stamp[0] == stamp[1] && stamp[1] == stamp[2] || all(7, survives))

inline restartNode(how) {
  restart == NOT_YET && (how == WITH_DISK || mayForget) ->
  restart = how;
  for (i : 0 .. 2) { put(outdated, i, has(members[i], 0)) }
  for (i : 1 .. TERMS) { keeper[i] = (keeper[i] == 1 -> 4 : keeper[i]) }
  i = 0;
  polled = polled | (has(polled, 0) && !WITHOUT_SAME_INCARNATIONS) << 3;
  put(listing, 0, 0);
  put(silent, 0, 1);
  put(unsure, 0, how == WITH_DISK);
  if
  :: how == EMPTY -> members[0] = 0; stamp[0] = 0; promised[0] = 0; put(outdated, 0, 0)
  :: else
  fi
}

/* Node n polls or acts as the keeper, and the nodes q reply. */
inline act(n, q) {
  if
  :: d_step { poll(n, q) }
  :: d_step { beginTerm(n, q, 1) }
  :: d_step { beginTerm(n, q, 2) }
  :: d_step { change(n, q, 1) }
  :: d_step { change(n, q, 2) }
  :: d_step { change(n, q, 4) }
  :: d_step { change(n, q, 6) }
  fi
}

init {
  atomic {
    if :: i = 1 :: i = 3 :: i = 7 fi;
    members[0] = i; members[1] = i; members[2] = i; i = 0
  }
end: /* the terms and changes are used up */
  do
  :: act(0, 1) :: act(0, 3) :: act(0, 5) :: act(0, 7)
  :: act(1, 2) :: act(1, 3) :: act(1, 6) :: act(1, 7)
  :: act(2, 4) :: act(2, 5) :: act(2, 6) :: act(2, 7)
  :: d_step { expire() }
  :: d_step { grant(0) }
  :: d_step { grant(1) }
  :: d_step { grant(2) }
  :: d_step { adopt(0, 1) }
  :: d_step { adopt(0, 2) }
  :: d_step { adopt(1, 0) }
  :: d_step { adopt(1, 2) }
  :: d_step { adopt(2, 0) }
  :: d_step { adopt(2, 1) }
  :: d_step { restartNode(WITH_DISK) }
  :: d_step { restartNode(EMPTY) }
  od
}
