package io.roster.node.quorum.internal.protocol;

import io.roster.node.quorum.internal.protocol.MajorityList.Term;

/**
 * What a node keeps in its data directory.
 *
 * @param promised it consents to no lower term
 * @param sinceIncarnation the first run of the node that this memory covers
 * @param isAlone the node is the only member and has granted no lease to another node
 */
public record MajorityMemory(
    MajorityList list, Term promised, long sinceIncarnation, boolean isAlone) {}
