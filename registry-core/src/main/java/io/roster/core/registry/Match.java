package io.roster.core.registry;

import io.roster.core.identity.Pid;

/** An entry of a registry. */
public record Match<K, V>(K key, Pid pid, V value) {}
