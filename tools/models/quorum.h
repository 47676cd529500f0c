/* What tenure.pml and grant.pml share. docs/contributors/internals/quorum.md explains both.
 * .ci/models sets each WITHOUT_RULE and REACH to 0 or 1. With REACH, progress fails an assertion. */

/* There are two nodes, and n is the one that acts. */
#define other (1 - n)

/* A tenure lasts from a node's first accepted round until its owners have ended. */
bool sentInTenure[2]; /* n sent its round during the other's present tenure */
bool hasOmitted[2];   /* a round of n's present tenure has omitted the other */

/* Whether a majority can omit the other in n's round. tenure.pml asserts it, grant.pml assumes it. */
#define mayOmit (!sentInTenure[n] && !hasOmitted[other])

inline endTenure(node) {
  sentInTenure[1 - node] = false;
  hasOmitted[node] = false
}
