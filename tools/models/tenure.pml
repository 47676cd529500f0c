/* TenureMachine, Grants and Voter: no holder is overlooked.
 * Any enabled step may come next or never, which covers delay, loss, splits and crashes.
 * .ci/models sets REACH and the switch of each rule to 0 or 1. With REACH, progress fails an assertion. */

/* There are two nodes, and n is the one that acts. */
#define other (1 - n)

/* A tenure lasts from a node's first accepted round until its owners have ended. */
bool sentInTenure[2]; /* n sent its round during the other's present tenure */
bool hasOmitted[2];   /* a round of n's present tenure has omitted the other */

/* Whether a majority can omit the other in n's round. */
#define mayOmit (!sentInTenure[n] && !hasOmitted[other])

inline endTenure(node) {
  sentInTenure[1 - node] = false;
  hasOmitted[node] = false
}

#define VOTERS 3

/* The log's list stays, or changes twice: from one voter to three, or back. The majorities of the first and the last
 * list need not overlap. A node may poll with any list so far. To save states, a list that changes has no margin
 * and no restarts. */
mtype = { STAYS, GROWS, SHRINKS }
mtype plan;
byte list;    /* the number of changes so far */
byte settled; /* ticks for which a majority of the list has known it */
#define size(l) (plan == STAYS -> VOTERS : (plan == GROWS -> 1 + l : VOTERS - l))
#define majority(l) (size(l) / 2 + 1)

/* In ticks. As in TenureTiming, EXPIRY covers HOLD + GRACE and HOLD + REPLY.
 * Both margins are searched, because only with 0 can a grant come after REPLY but within HOLD. */
bit margin;
#define HOLD 2
#define REPLY margin
#define GRACE margin
#define EXPIRY (WITHOUT_MARGIN -> HOLD : HOLD + margin)

typedef Voter {
  byte silent;    /* ticks until it grants again */
  bool marked;    /* its folder had the mark of a first start when this run began */
  byte knows;     /* the newest list that it has seen */
  byte lists[2];  /* ticks until it omits n */
  bool granted[2] /* n's open round */
}
Voter voter[VOTERS];

byte tenure[2]; /* ticks until n's owners have ended */
bool isOpen[2]; /* n has a round, which the next three describe */
byte polled[2]; /* its list */
byte age[2];
byte omissions[2];
byte i, j, spare; /* 0 between steps */

#define isEnding (tenure[n] > 0 && tenure[n] <= GRACE)
#define grants (voter[0].granted[n] + voter[1].granted[n] + voter[2].granted[n])
#define countDown(ticks) ticks = (ticks > 0 -> ticks - 1 : 0)

/* The nodes are alike, so it is enough to record what mayOmit needs for one of them. */
#define isChecked (n == 0)

/* While the list stays, the voters are interchangeable, so sorting them only saves states. */
#define rank(v) (((((voter[v].silent * 2 + voter[v].marked) * 16 + voter[v].lists[0]) * 16 + voter[v].lists[1]) * 2 \
                  + voter[v].granted[0]) * 2 + voter[v].granted[1])
#define swap(f) spare = voter[j].f; voter[j].f = voter[j + 1].f; voter[j + 1].f = spare
inline sortVoters() {
  for (i : 0 .. 2) {
    j = i % 2;
    if
    :: plan == STAYS && rank(j) > rank(j + 1) ->
       swap(silent); swap(marked); swap(lists[0]); swap(lists[1]); swap(granted[0]); swap(granted[1])
    :: else
    fi
  }
  i = 0; j = 0; spare = 0
}

inline closeRound(node) {
  for (i : 0 .. VOTERS - 1) { voter[i].granted[node] = false }
  isOpen[node] = false;
  polled[node] = 0;
  age[node] = 0;
  omissions[node] = 0;
  sentInTenure[node] = false
}

inline sendRenew(l) {
  l <= list ->
  closeRound(n);
  polled[n] = l;
  isOpen[n] = true;
  sentInTenure[n] = isChecked && tenure[other] > 0;
  sortVoters()
}

inline grant(v) {
  isOpen[n] && !voter[v].granted[n] && !voter[v].silent && v < size(polled[n]) &&
  (voter[v].knows == polled[n] || WITHOUT_SAME_LIST) ->
  voter[v].granted[n] = true;
  voter[v].marked = voter[v].marked && WITHOUT_DELETING_MARK; /* only saves states */
  voter[v].lists[n] = EXPIRY;
  omissions[n] = omissions[n] + (voter[v].lists[other] == 0);
  sortVoters()
}

/* The round stays open, because a further grant can complete a majority of omissions. */
inline acceptRound() {
  grants >= (WITHOUT_MAJORITY -> 1 : majority(polled[n])) && (!isEnding || WITHOUT_NO_REVIVAL) ->
  tenure[n] = HOLD + GRACE - (WITHOUT_FROM_SENDING -> 0 : age[n]);
  if
  :: omissions[n] >= (WITHOUT_OMITTED_BY_MAJORITY -> 1 : majority(polled[n])) ->
     assert(mayOmit);
     hasOmitted[n] = !isChecked
  :: else
  fi;
  assert(!(REACH && hasOmitted[n] && tenure[other] > GRACE && polled[n] == 2))
}

/* The launcher marks the folders once. Until a voter's silence ends, it has granted nothing. */
inline markFolders() {
  for (i : 0 .. VOTERS - 1) { voter[i].marked = true; voter[i].silent = EXPIRY }
  i = 0
}

/* The code also waits until all voters have founded a first log together. That is no proof, as WITHOUT_MARK shows:
 * voters that have all lost their disks do the same, while a node that they cannot reach still runs its owners. */
#define allAreEmpty (voter[0].silent && voter[1].silent && voter[2].silent)

inline skipSilence(v) {
  voter[v].silent && voter[v].marked ->
  voter[v].silent = 0;
  sortVoters()
}

inline foundWithoutMarks() {
  WITHOUT_MARK && allAreEmpty ->
  for (i : 0 .. VOTERS - 1) { voter[i].silent = 0 }
  sortVoters()
}

/* With or without its disk. The run that ends has deleted the mark. */
inline restartVoter(v) {
  plan == STAYS && !voter[v].silent ->
  voter[v].marked = voter[v].marked && WITHOUT_DELETING_MARK;
  voter[v].lists[0] = 0;
  voter[v].lists[1] = 0;
  voter[v].silent = (WITHOUT_SILENCE -> 0 : EXPIRY);
  sortVoters()
}

#define knowsList(v) (v < size(list) && voter[v].knows == list)
#define isKnown (knowsList(0) + knowsList(1) + knowsList(2) >= majority(list) || WITHOUT_KNOWN_BY_MAJORITY)

inline learn(v) {
  voter[v].knows < list ->
  voter[v].knows++
}

inline changeList() {
  plan != STAYS && list < 2 && isKnown && (list == 0 || settled == EXPIRY || WITHOUT_SETTLING) ->
  list++;
  settled = 0
}

inline tick() {
  settled = settled + (list == 1 && isKnown && settled < EXPIRY);
  for (i : 0 .. VOTERS - 1) {
    countDown(voter[i].silent); countDown(voter[i].lists[0]); countDown(voter[i].lists[1])
  }
  for (j : 0 .. 1) {
    countDown(tenure[j]);
    age[j] = age[j] + isOpen[j];
    if
    :: tenure[j] == 0 -> endTenure(j)
    :: else
    fi;
    if
    :: age[j] > (WITHOUT_REPLY_LIMIT -> HOLD - 1 : REPLY) -> closeRound(j)
    :: else
    fi
  }
  sortVoters()
}

proctype Node(bit n) {
  do
  :: d_step { acceptRound() }
  :: d_step { grant(0) }
  :: d_step { grant(1) }
  :: d_step { grant(2) }
  :: d_step { sendRenew(0) }
  :: d_step { sendRenew(1) }
  :: d_step { sendRenew(2) }
  od
}

init {
  if
  :: d_step { plan = STAYS; margin = 0; markFolders() }
  :: d_step { plan = STAYS; margin = 1; markFolders() }
  :: d_step { plan = GROWS; margin = 0 }
  :: d_step { plan = SHRINKS; margin = 0 }
  fi;
  atomic { run Node(0); run Node(1) }
  do
  :: d_step { tick() }
  :: d_step { changeList() }
  :: d_step { learn(0) }
  :: d_step { learn(1) }
  :: d_step { learn(2) }
  :: d_step { skipSilence(0) }
  :: d_step { skipSilence(1) }
  :: d_step { skipSilence(2) }
  :: d_step { foundWithoutMarks() }
  :: d_step { restartVoter(0) }
  :: d_step { restartVoter(1) }
  :: d_step { restartVoter(2) }
  od
}
