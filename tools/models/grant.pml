/* NameGate: two nodes want one name, and it never has two owners.
 * Any enabled step may come next or never, which covers delay, loss, splits and crashes. */
#include "quorum.h"

#define TICKETS 3

mtype = { WAITING, HELD, ENDING };
mtype phase[2] = WAITING;
bool knows[2];    /* n counts the other as a holder */
bool wasAsked[2]; /* since n sent its round */

byte lastTicket[2];
byte ticket[2];   /* of n's registration, or 0 */
bool replied[2];  /* the other has told it that the name is free */
bool voted[2];    /* so has a majority of the voters */

/* The tickets in n's last Ask, and in the last Tell to n. Each may arrive many times.
 * A Tell that reports an owner permits nothing, so it counts as lost. */
byte ask[2];
byte tell[2];

bool claimed[2];  /* n's table has admitted an owner */
bool running[2];  /* that process acts as the owner */
bool reserved[2]; /* a client's lease has the name, as n and a majority of the voters know */

#define isLeased (reserved[0] || reserved[1])
#define looksFree (!claimed[n] && !reserved[n])
#define precedes (ticket[n] && (ticket[n] < ask[other] || ticket[n] == ask[other] && n < other))
#define mustHearOther (knows[n] && !WITHOUT_ALL_HOLDERS)

inline finish() {
  ticket[n] = 0;
  replied[n] = false;
  voted[n] = false
}

/* The quorum lease, without its times. */

inline sendRenew() {
  sentInTenure[n] = phase[other] != WAITING;
  wasAsked[n] = false
}

inline roundLists() {
  phase[n] != ENDING ->
  phase[n] = HELD;
  knows[n] = true
}

inline roundOmits() {
  phase[n] != ENDING && mayOmit ->
  phase[n] = HELD;
  hasOmitted[n] = true;
  if
  :: knows[n] && (!wasAsked[n] || WITHOUT_KEEP_ASKER) ->
     knows[n] = false;
     if
     :: !replied[n] && !WITHOUT_ASK_AGAIN -> finish()
     :: else
     fi
  :: else
  fi
}

/* A lock's name is free before its holder has ended. */
inline loseQuorum() {
  phase[n] == HELD ->
  phase[n] = ENDING;
  claimed[n] = false;
  finish()
}

inline killOwners() {
  phase[n] == ENDING ->
  phase[n] = WAITING;
  running[n] = running[n] && WITHOUT_END_OWNERS;
  endTenure(n)
}

/* The registration. */

inline start() {
  (phase[n] == HELD || WITHOUT_OWN_TENURE) && !ticket[n] && lastTicket[n] < TICKETS ->
  lastTicket[n]++;
  ticket[n] = lastTicket[n]
}

/* Even to a node that n does not know, which may be a voter. */
inline sendAsk() {
  ticket[n] -> ask[n] = ticket[n]
}

/* A reply that waits is the reply to a later copy of the Ask. */
inline receiveAsk() {
  ask[other] ->
  knows[n] = knows[n] || !WITHOUT_LEARN_ASKER;
  wasAsked[n] = true;
  if
  :: ask[other] > lastTicket[n] && !WITHOUT_RAISE_TICKET -> lastTicket[n] = ask[other]
  :: else
  fi;
  if
  :: precedes && !WITHOUT_DEFER
  :: phase[n] == ENDING && !WITHOUT_POSTPONE
  :: !looksFree && !WITHOUT_TELL_OWNER
  :: else -> tell[other] = ask[other]
  fi
}

inline receiveTell() {
  ticket[n] && tell[n] && (tell[n] == ticket[n] || WITHOUT_MATCH_TICKET) -> replied[n] = true
}

/* Of a majority, only the voter that it shares with the other node's majority matters. */
inline hearVoters() {
  ticket[n] && !isLeased -> voted[n] = true
}

inline admit() {
  ticket[n] && looksFree && (replied[n] || !mustHearOther) && (voted[n] || WITHOUT_VOTERS) ->
  assert(!running[other] && !isLeased);
  assert(!(REACH && replied[n] && ticket[other]));
  claimed[n] = true;
  running[n] = true;
  finish()
}

inline confirmToClient() {
  claimed[n] -> reserved[n] = true
}

inline release() {
  claimed[n] = false;
  running[n] = false;
  reserved[n] = false
}

active [2] proctype Node() {
  bit n = _pid;
  do
  :: d_step { sendRenew() }
  :: d_step { roundLists() }
  :: d_step { roundOmits() }
  :: d_step { loseQuorum() }
  :: d_step { killOwners() }
  :: d_step { start() }
  :: d_step { sendAsk() }
  :: d_step { receiveAsk() }
  :: d_step { receiveTell() }
  :: d_step { hearVoters() }
  :: d_step { admit() }
  :: d_step { finish() } /* a refusal or a timeout */
  :: d_step { confirmToClient() }
  :: d_step { release() }
  od
}
