package io.roster.node.fleet;

/** How many workers of a leaving node moved, and how many stopped and restart elsewhere. */
public record DrainReport(int moved, int ended) {}
