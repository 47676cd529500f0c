# shellcheck shell=bash
# The AOT cache from which nodes start, for the launchers of the checkout, the archive and the image. They set:
#
#   java       the executable
#   jvm_args   the file with the flags of every JVM
#   node_jars  the class path of a node, without wildcards
#   collector  the user's collector, or nothing
#   cache      the cache's file, or nothing. FILE.jars repeats the class path, FILE.sum has checksums, FILE.log a failure.
#              FILE.voters is a second cache without Hazelcast, because a JVM loads all classes of its cache
#
# The archive also sets shared_cache, the file that "roster --train" makes for all users of the installation.

# Prints the jars of the given folders as a class path. Java's own wildcard has no fixed order, which a cache needs.
jars_in() {
  local LC_ALL=C IFS=: folder jar jars=()
  for folder; do
    for jar in "$folder"/*.jar "$folder"/*.JAR; do [ ! -e "$jar" ] || jars+=("$jar"); done
  done
  echo "${jars[*]-}"
}

# With these options, the JVM ignores a cache or refuses to start. A file of options may contain them.
cache_is_wanted() {
  local conflicts='-Xshare|SharedArchive|ClassList|ArchiveClasses|AOTCache|AOTMode|AOTConfiguration|UseZGC|-javaagent|-agentlib|-XX:Flags|OptionsFile|[[:space:]]@'
  [ -n "$cache" ] && [ "${ROSTER_AOT:-}" != off ] &&
    ! [[ " ${ROSTER_JAVA_OPTS:-} ${JDK_JAVA_OPTIONS:-} ${JAVA_TOOL_OPTIONS:-} ${_JAVA_OPTIONS:-}" =~ $conflicts ]]
}

# By content, because all builds give their jars the same time.
sum_of_inputs() {
  local jars real
  IFS=: read -ra jars <<<"$node_jars"
  real=$(readlink -f "$java")
  cksum "${real%/bin/java}/release" "$jvm_args" "${jars[@]}" 2>/dev/null || true
}

# The JVM can crash on a damaged cache, and run the old classes of a stale one.
cache_is_usable() {
  cache_is_wanted && [ -r "$cache.sum" ] && [ -r "$cache.jars" ] &&
    [ "$(sum_of_inputs && cksum <"$cache" && cksum <"$cache.voters")" = "$(<"$cache.sum")" ]
} 2>/dev/null

# add_cache_for COMMAND: all commands but "node" pass the cache on to the nodes that they start.
add_cache_for() {
  local file=$cache${only_voters:+.voters} # see tune_node
  if [ "$1" = node ]; then
    options+=("-XX:AOTCache=$file" '-Xlog:aot*=off,cds*=off') # or the JVM would report on standard output that it ignores a cache
  else
    options+=("-Dnodes.classCache=$file")
  fi
}

# Creates the cache. The arguments go before each command, like nice. No setting of a real node reaches the training.
train() (
  work=$(mktemp -d "$cache.work.XXXXXX") || exit
  trap 'rm -rf "$work"' EXIT
  # G1 makes a cache that also suits other collectors, and $jvm_args may name one of those.
  # Only classes. Adapters are machine code for this processor, and an image runs on others.
  # The method profiles of this short run would keep the optimizing compiler from a node's hot code.
  jvm=("$@" env -i "LC_ALL=${LC_ALL:-${LC_CTYPE:-${LANG:-}}}" "$java" "@$jvm_args" -Xmx384m -XX:TieredStopAtLevel=1
    ${collector:+"-XX:-Use${collector}GC"} -XX:+UseG1GC
    -XX:+UnlockDiagnosticVMOptions -XX:-AOTAdapterCaching -XX:-AOTRecordTraining "-XX:AOTConfiguration=$work/classes" -cp "$node_jars")
  create() {
    mkdir "$work/$1" &&
      "${jvm[@]}" -XX:AOTMode=record "-Duser.home=$work" io.roster.node.cli.Training "$work/$1" "$1" &&
      "${jvm[@]}" -XX:AOTMode=create "-XX:AOTCache=$work/$1.aot" &&
      cksum <"$work/$1.aot" >>"$work/sum"
  }
  {
    sum_of_inputs >"$work/sum" && create all && create voters &&
      echo "$node_jars" >"$work/jars" && mv -f "$work/jars" "$cache.jars" &&
      mv -f "$work/all.aot" "$cache" && mv -f "$work/voters.aot" "$cache.voters" && mv -f "$work/sum" "$cache.sum"
  } >"$cache.log" 2>&1 </dev/null && rm -f "$cache.log"
)

# The training needs almost 1 GB, which must not cost a node its life.
has_spare_memory() {
  local group bytes
  group=/sys/fs/cgroup$(sed -n 's/^0:://p' /proc/self/cgroup)
  for bytes in $(
    awk '/^MemAvailable:/ { print $2 "000" }' /proc/meminfo
    cat /sys/fs/cgroup/memory/memory.limit_in_bytes "$group/memory.max"
  ); do
    [ "$bytes" = max ] || [ "$bytes" -ge 3000000000 ] || return 1
  done
}

# Returns at once. One training runs at a time, and one that has failed or was killed is repeated after ten minutes.
train_in_background() {
  cache_is_wanted || return 0
  (
    (
      set +e
      has_spare_memory && mkdir -p "${cache%/*}" || exit
      find "$cache.lock" "$cache".work.* -maxdepth 0 -mmin +10 -exec rm -rf {} +
      mkdir "$cache.lock" || exit
      trap 'rmdir "$cache.lock"; exit' HUP TERM
      sleep 10 # even an idle priority slows the start of the node
      train nice -n 19 && rmdir "$cache.lock"
    ) &
  ) >/dev/null 2>&1 </dev/null
}

# For a command that waits for the cache.
train_in_foreground() {
  mkdir -p "${cache%/*}" 2>/dev/null && [ -w "${cache%/*}" ] || return 1
  echo "roster: preparing fast starts of nodes in ${cache%/*} (about a minute, once)" >&2
  train
}

# The command "roster --train".
train_on_request() {
  if [ -n "${shared_cache:-}" ] && [ -w "${shared_cache%/*}" ]; then cache=$shared_cache; fi
  if [ -n "$cache" ] && ! cache_is_wanted; then
    echo "roster: ROSTER_AOT or a JVM option turns the AOT cache off" >&2
  elif cache_is_usable || train_in_foreground; then
    echo "nodes start from $cache"
  else
    if [ -e "$cache.log" ]; then
      echo "roster: the training has failed; see $cache.log" >&2
    else
      echo "roster: expected a writable folder for the AOT cache, got: '${cache%/*}'. Set XDG_CACHE_HOME." >&2
    fi
    return 1
  fi
}

# Prefers the installation's cache to the user's.
find_cache() {
  local own=$cache
  cache=${shared_cache:-}
  cache_is_usable || { cache=$own && cache_is_usable; }
}

# Adds to the array "options" what the command in the arguments needs to start its nodes from the cache.
use_cache() {
  [[ " $* " != *" --help "* && " $* " != *" -h "* && " $* " != " node"*" --check"[\ =]* ]] || return 0
  if ! find_cache; then
    case "$1 ${2:-}" in
      # These measure nodes that start and restart, and a training beside them would disturb that.
      'drill '[a-z]* | 'bench workers' | 'bench names') cache_is_wanted && train_in_foreground || return 0 ;;
      drill* | bench*) return 0 ;;
      *)
        if [ "$1" = demo ] && cache_is_wanted; then
          echo "roster: the nodes start slowly until their AOT cache is trained; the demo does not wait for that" >&2
        fi
        train_in_background
        return 0
        ;;
    esac
  fi
  add_cache_for "$1"
}
