package io.roster.core.registry;

import io.roster.core.identity.Pid;

/**
 * Observes a registry. Called before the registration returns, or before the links and monitors of
 * an exiting process fire. Must not block. Events are ordered per process, not between processes.
 */
public interface RegistryListener<K, V> {

  void registered(K key, Pid pid, V value);

  void unregistered(K key, Pid pid);
}
