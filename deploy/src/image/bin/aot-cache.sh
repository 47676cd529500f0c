# shellcheck shell=bash
# The AOT cache from which nodes start, for the launchers of the checkout, the archive and the image. They set:
#
#   java       the executable
#   jvm_args   the file with the flags of every JVM
#   node_jars  the class path of a node, without wildcards
#   collector  the user's collector, or nothing
#   cache      the cache's file, or nothing. FILE.jars repeats the class path, FILE.sum has checksums, FILE.log a failure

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
    [ "$(sum_of_inputs && cksum <"$cache")" = "$(<"$cache.sum")" ]
} 2>/dev/null

# The JVM would report on standard output that it ignores a cache.
add_cache_options() { options+=("-XX:AOTCache=$cache" '-Xlog:aot*=off,cds*=off'); }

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
  {
    sum_of_inputs >"$work/sum" &&
      "${jvm[@]}" -XX:AOTMode=record "-Duser.home=$work" io.roster.node.cli.Training "$work" &&
      "${jvm[@]}" -XX:AOTMode=create "-XX:AOTCache=$work/cache" &&
      cksum <"$work/cache" >>"$work/sum" &&
      echo "$node_jars" >"$work/jars" &&
      mv -f "$work/jars" "$cache.jars" && mv -f "$work/cache" "$cache" && mv -f "$work/sum" "$cache.sum"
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

# Adds to the array "options" what the command in the arguments needs to start its nodes from the cache.
use_cache() {
  [[ " $* " != *" --help "* && " $* " != *" -h "* && " $* " != " node"*" --check"[\ =]* ]] && cache_is_wanted || return 0
  if ! cache_is_usable; then
    case "$1 ${2:-}" in
      # These measure nodes that start under load, and a training beside them would disturb that.
      'drill workers' | 'drill bank' | 'bench workers' | 'bench names')
        mkdir -p "${cache%/*}" 2>/dev/null && [ -w "${cache%/*}" ] || return 0
        echo "roster: preparing fast starts of nodes in ${cache%/*} (about 30 s, once)" >&2
        train || return 0
        ;;
      drill* | bench*) return 0 ;;
      *)
        train_in_background
        return 0
        ;;
    esac
  fi
  case $1 in
    node) add_cache_options ;;
    cluster) add_cache_to_node_args ;;
    *) options+=("-Dnodes.classCache=$cache") ;;
  esac
}

# Points the command "cluster" to a copy of the file $node_args that also names the cache.
add_cache_to_node_args() {
  local quoted
  quoted=$(sed 's/[\\"]/\\&/g' <<<"$cache")
  if { cat "$node_args" && printf '\n"-XX:AOTCache=%s"\n-Xlog:aot*=off,cds*=off\n' "$quoted"; } >"$cache.args.$$" &&
    mv -f "$cache.args.$$" "$cache.args"; then
    options+=("-Droster.node.args=$cache.args")
  fi
} 2>/dev/null
