/* Interests and Votes: a node may skip a holder, and the name still never has two owners.
 * Any enabled step may come next or never, which covers delay, loss, splits and crashes.
 * Of two majorities, only the voter that they share matters. */
#define other (1 - n)

mtype = { WAITING, HELD, ENDING };
mtype phase[2] = WAITING;
bool isOlder[2];  /* n has a release that skips nobody and ignores rivals */
bool knows[2];    /* n counts the other as a holder */

bool asking[2];
bool replied[2];  /* the other has told n that the name is free */
bool voted[2];    /* the voter has replied */
bool listed[2];   /* with the other as a rival */
bool unleased[2]; /* the voter that would have a reservation, maybe another one, had none */
bool newEra[2];   /* the voter has begun an era since n started */

bool claimed[2];
bool running[2];
bool reserved[2];

/* What is known about n: at index n by the voter, and at 2 + n by the other node. */
bool noted[4];
bool copy[4];     /* the table there has n's claim */
bool kept[2];     /* the voter has only the reservation of that claim */
bool isSilent;    /* the voter has restarted, and grants nothing yet */

#define isLeased (reserved[0] || reserved[1])
#define isRival(at) (noted[at] || copy[at] && !WITHOUT_LIST_CLAIMS)
#define mustHear (isOlder[n] -> knows[n] : \
  (listed[n] && (knows[n] || !WITHOUT_STRANGERS) \
   || isRival(2 + other) && !WITHOUT_OWN_MEMORY \
   || knows[n] && isOlder[other] && !WITHOUT_ASK_OLDER))

inline finish(node) {
  asking[node] = false; replied[node] = false; voted[node] = false;
  listed[node] = false; unleased[node] = false; newEra[node] = false
}

/* Of two holders, one knows the other, as tenure.pml shows. */
inline acceptRound() {
  phase[n] != ENDING ->
  phase[n] = HELD;
  if
  :: knows[n] && phase[other] == WAITING -> finish(n)
  :: else
  fi;
  knows[n] = phase[other] != WAITING
}

inline loseQuorum() { phase[n] == HELD -> phase[n] = ENDING; claimed[n] = false; finish(n) }
inline killOwners() { phase[n] == ENDING -> phase[n] = WAITING; running[n] = false; knows[n] = false }
inline start() { phase[n] == HELD && !claimed[n] && !reserved[n] -> finish(n); asking[n] = true }

/* The tickets of grant.pml keep two open registrations from both getting a reply. */
inline hearOther() {
  asking[n] && !replied[other] && !claimed[other] && !reserved[other] && phase[other] != ENDING ->
  replied[n] = true;
  knows[other] = true;
  noted[2 + n] = true
}

inline hearVoter() {
  asking[n] && !newEra[n] && !kept[other] &&
    (!isSilent || isOlder[n] || WITHOUT_GRANTED_FIRST) ->
  voted[n] = true;
  listed[n] = (isSilent -> knows[n] : isRival(other));
  noted[n] = noted[n] || !WITHOUT_NOTE_QUESTIONS
}

inline hearOfLeases() { asking[n] && !isLeased -> unleased[n] = true }

inline admit() {
  voted[n] && unleased[n] && (replied[n] || !mustHear) ->
  assert(!running[other] && !isLeased);
  assert(!(REACH && knows[n] && !replied[n] && asking[other]));
  claimed[n] = true;
  running[n] = true;
  finish(n)
}

inline confirmToClient() { claimed[n] -> reserved[n] = true }
inline moveLease() { claimed[n] && reserved[n] -> claimed[n] = false; running[n] = false }
inline release() {
  claimed[n] = false; running[n] = false; reserved[n] = false; kept[n] = false
}

inline replicate(at) { claimed[n] -> copy[at] = true }

/* After a release, or at any time because gossip declares n dead. */
inline removeClaim(at) {
  copy[at] -> copy[at] = false; noted[at] = noted[at] || !WITHOUT_NOTE_REMOVALS
}

inline removeReservedClaim(at) { copy[at] && reserved[n] -> copy[at] = false; kept[at] = true }

inline beginEra(at, isNeeded) {
  if
  :: isNeeded && at < 2 -> newEra[other] = asking[other]
  :: isNeeded && at >= 2 -> finish(other)
  :: else
  fi
}

inline checkpoint(at) {
  !isOlder[n] && (!asking[n] || WITHOUT_SETTLED) && (phase[n] != ENDING || WITHOUT_ALL_CLAIMED) &&
    (copy[at] == claimed[n] || WITHOUT_SAME_CLAIMS) ->
  noted[at] = false;
  beginEra(at, reserved[n] && !claimed[n] && !WITHOUT_HANDOVER)
}

inline forget(at) {
  phase[n] == WAITING ->
  noted[at] = false;
  copy[at] = false;
  beginEra(at, !WITHOUT_ERA)
}

inline restartVoter() {
  isSilent = true;
  noted[0] = false; noted[1] = false; copy[0] = false; copy[1] = false;
  kept[0] = false; kept[1] = false;
  newEra[0] = asking[0]; newEra[1] = asking[1]
}

/* The silence outlasts every round from before the restart. */
#define isInformed(a, b) (phase[a] != HELD || phase[b] == WAITING || knows[a])
inline endSilence() {
  isSilent && isInformed(0, 1) && isInformed(1, 0) ->
  isSilent = false;
  noted[0] = phase[0] != WAITING && !WITHOUT_BLIND_START;
  noted[1] = phase[1] != WAITING && !WITHOUT_BLIND_START;
  newEra[0] = asking[0]; newEra[1] = asking[1]
}

proctype Node(bit n) {
  do
  :: d_step { acceptRound() }
  :: d_step { loseQuorum() }
  :: d_step { killOwners() }
  :: d_step { start() }
  :: d_step { hearOther() }
  :: d_step { hearVoter() }
  :: d_step { hearOfLeases() }
  :: d_step { admit() }
  :: d_step { finish(n) }
  :: d_step { confirmToClient() }
  :: d_step { moveLease() }
  :: d_step { release() }
  :: d_step { replicate(n) }
  :: d_step { replicate(2 + n) }
  :: d_step { removeClaim(n) }
  :: d_step { removeClaim(2 + n) }
  :: d_step { removeReservedClaim(n) }
  :: d_step { checkpoint(n) }
  :: d_step { checkpoint(2 + n) }
  :: d_step { forget(n) }
  :: d_step { forget(2 + n) }
  od
}

init {
  if
  :: isOlder[1] = true
  :: skip
  fi;
  atomic { run Node(0); run Node(1) }
  do
  :: d_step { restartVoter() }
  :: d_step { endSilence() }
  od
}
