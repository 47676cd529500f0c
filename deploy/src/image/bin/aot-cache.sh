# shellcheck shell=bash
# The AOT caches from which nodes and short commands start, for the launchers of the checkout, the archive and the image. They set:
#
#   java       the executable
#   jvm_args   the file with the flags of every JVM
#   node_jars  the class path of a node, without wildcards
#   collector  the user's collector, or nothing
#   cache      the cache's file, or nothing. FILE.jars repeats the class path, FILE.sum has checksums, FILE.log a failure.
#              FILE.voters is a second cache without Hazelcast, because a JVM loads all classes of its cache
#   commands   the installation's cache for short commands. FILE.classes lists its classes, and FILE.jar goes first on its
#              class path. CommandTraining writes these two, and the archive comes with them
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
caches_are_on() {
  local conflicts='-Xshare|SharedArchive|ClassList|ArchiveClasses|AOTCache|AOTMode|AOTConfiguration|UseZGC|-javaagent|-agentlib|-XX:Flags|OptionsFile|[[:space:]]@'
  [ "${ROSTER_AOT:-}" != off ] &&
    ! [[ " ${ROSTER_JAVA_OPTS:-} ${JDK_JAVA_OPTIONS:-} ${JAVA_TOOL_OPTIONS:-} ${_JAVA_OPTIONS:-}" =~ $conflicts ]]
}

cache_is_wanted() {
  [ -n "$cache" ] && caches_are_on
}

# sum_of_inputs CLASS_PATH: the JVM ignores a cache if a jar has another size or time, as a copy has. Roster's own jars also count by content,
# because all builds give them the same name and time.
sum_of_inputs() {
  local jars jar ours=() real
  IFS=: read -ra jars <<<"$1"
  for jar in ${jars[@]+"${jars[@]}"}; do
    case ${jar##*/} in registry-* | proto-*) ours+=("$jar") ;; esac
  done
  real=$(readlink -f "$java")
  stat -L -c '%s %Y %n' "${jars[@]}" || stat -L -f '%z %m %N' "${jars[@]}" || true # GNU, then BSD
  cksum "${real%/bin/java}/release" "$jvm_args" ${ours[@]+"${ours[@]}"} || true
} 2>/dev/null

# Succeeds if only this user and root can change the files, and the folders above the first. A cache is code.
is_private() {
  local path=$1 paths=()
  while path=${path%/*} && [ -n "$path" ]; do paths+=("$path"); done
  [ -z "$(find / ${paths[@]+"${paths[@]}"} "$@" -maxdepth 0 \( ! -user 0 ! -user "$EUID" -o -type l -o \
    \( -perm -020 -o -perm -002 \) ! \( -type d -perm -1000 \) \) -print || echo failed)" ]
} 2>/dev/null

# Creates a folder for this user's caches, and prints its real path. Prints nothing if others could change it, as when
# root runs with the HOME of another user.
private_folder() {
  local parent=$1
  [[ $1 = /* && ! -L $1 ]] || return 0
  while [ ! -e "$parent/" ]; do parent=${parent%/*}; done
  [[ -O $parent/ || -k $parent/ ]] || return 0
  umask 077
  { [ -d "$1" ] || mkdir -p "$1"; } && cd -P "$1" && [[ -O . && -w . ]] || return 0
  if is_private "$PWD" || { [[ $PWD = */roster ]] && is_private "${PWD%/*}" && chmod 700 .; }; then echo "$PWD"; fi
} 2>/dev/null

user_folder() {
  local caches=${XDG_CACHE_HOME:-${HOME:+$HOME/.cache}}
  private_folder "${caches:+$caches/roster}"
}

# The JVM can crash on a damaged cache, and run the old classes of a stale one.
cache_is_usable() {
  cache_is_wanted && [ -r "$cache.sum" ] && [ -r "$cache.jars" ] &&
    [ "$(sum_of_inputs "$node_jars" && cksum <"$cache" && cksum <"$cache.voters")" = "$(<"$cache.sum")" ]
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
  umask 022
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
    sum_of_inputs "$node_jars" >"$work/sum" && create all && create voters &&
      echo "$node_jars" >"$work/jars" && mv -f "$work/jars" "$cache.jars" &&
      mv -f "$work/all.aot" "$cache" && mv -f "$work/voters.aot" "$cache.voters" && mv -f "$work/sum" "$cache.sum"
  } >"$cache.log" 2>&1 </dev/null && rm -f "$cache.log"
)

# has_spare_memory BYTES: a training must not cost a node its life. The limits of all enclosing cgroups apply.
has_spare_memory() {
  local group bytes limits=(/sys/fs/cgroup/memory/memory.limit_in_bytes)
  group=$(sed -n 's/^0:://p' /proc/self/cgroup)/
  while [[ $group = */* ]]; do
    group=${group%/*}
    limits+=("/sys/fs/cgroup$group/memory.max")
  done
  for bytes in $(
    awk '/^MemAvailable:/ { print $2 "000" }' /proc/meminfo
    cat "${limits[@]}"
  ); do
    [ "$bytes" = max ] || [ "$bytes" -ge "$1" ] || return 1
  done
} 2>/dev/null

# train_commands FILE: creates a cache for short commands. For the installation, it first renews the list of classes.
train_commands() (
  umask 022
  work=$(mktemp -d "$1.work.XXXXXX") || exit
  trap 'rm -rf "$work"' EXIT
  jvm=(env -i "LC_ALL=${LC_ALL:-${LC_CTYPE:-${LANG:-}}}" "$java" "@$jvm_args" -Xmx256m -XX:TieredStopAtLevel=1
    ${collector:+"-XX:-Use${collector}GC"} -XX:+UseG1GC "-XX:ErrorFile=$work/crash")
  {
    if [ "$1" = "$commands" ]; then
      "${jvm[@]}" "-Djava.io.tmpdir=$work" -cp "$node_jars" io.roster.node.cli.CommandTraining "$commands" || exit
    fi
    sum_of_inputs "$commands.jar:$node_jars" >"$work/sum"
    "${jvm[@]}" -Xshare:dump -XX:+AOTClassLinking -cp "$commands.jar:$node_jars" \
      "-XX:SharedClassListFile=$commands.classes" "-XX:SharedArchiveFile=$work/cache" &&
      cksum <"$work/cache" >>"$work/sum" && mv -f "$work/cache" "$1" && mv -f "$work/sum" "$1.sum"
  } >"$1.log" 2>&1 </dev/null && rm -f "$1.log"
)

# fits_commands FILE INPUTS: like cache_is_usable, with the output of sum_of_inputs.
fits_commands() {
  [ -r "$1.sum" ] && [ "$2"$'\n'"$(cksum <"$1")" = "$(<"$1.sum")" ]
} 2>/dev/null

# Makes a command wait for its cache, so that no JVM outlives a cron job. Commands that start meanwhile run without it.
# There is at most one attempt in ten minutes, and the folder keeps four such caches.
train_commands_once() (
  set +e
  find "${1%/*}" -maxdepth 1 \( -name 'commands*.lock' -o -name 'commands*.work.*' -o -name 'commands*.log' \) -mmin +10 -exec rm -rf {} +
  has_spare_memory 1000000000 && mkdir "$1.lock" || exit
  # shellcheck disable=SC2012 # the names are ours
  ls -t "${1%/*}"/commands*.aot | tail -n +4 | while IFS= read -r old; do rm -f "$old" "$old.sum"; done
  [ ! -t 3 ] || echo "roster: preparing fast starts of commands (a few seconds, once)" >&3
  train_commands "$1" 3>&-
) 3>&2 >/dev/null 2>&1 </dev/null

# use_command_cache WHERE ARGUMENT...: adds to the array "options" what a short command starts from, and extends "classpath".
# If the installation has no cache, it creates one in the "installation" or for the "user", or "nowhere".
use_command_cache() {
  local inputs file=$commands folder
  [ -n "$collector" ] || options+=(-XX:MaxNewSize=16m) # or a long list would fill a 200th of the machine's memory with garbage
  # A short command would compile code and generate classes that it hardly uses.
  options+=(-XX:CompileThresholdScaling=8 -Djdk.reflect.useNativeAccessorOnly=true -Dio.netty.jfr.enabled=false
    -Djdk.internal.foreign.DowncallLinker.USE_SPEC=false)
  caches_are_on || return 0
  inputs=$(sum_of_inputs "$commands.jar:$node_jars")
  if ! fits_commands "$file" "$inputs"; then
    case $1 in
      nowhere) return 0 ;;
      user)
        folder=$(user_folder)
        [ -n "$folder" ] || folder=$(private_folder "${TMPDIR:-/tmp}/roster-cache-$EUID")
        [ -n "$folder" ] || return 0
        file=$(cksum <<<"$inputs")
        file=$folder/commands-${file%% *}.aot
        ;;
    esac
    if [ "$1" = installation ] || ! fits_commands "$file" "$inputs"; then
      [[ $# -gt 1 && " $* " != *" --help "* && $2 != -* ]] && train_commands_once "$file" || return 0
    fi
    [ "$1" = installation ] || is_private "$file" || return 0
  fi
  options+=("-XX:SharedArchiveFile=$file" '-Xlog:aot*=off,cds*=off')
  classpath=$commands.jar:$classpath
}

# Returns at once. One training runs at a time, and one that has failed or was killed is repeated after ten minutes.
train_in_background() {
  cache_is_wanted || return 0
  (
    (
      set +e
      has_spare_memory 3000000000 || exit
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
    [ -w "${commands%/*}" ] || return 0 # each user's first command creates a cache
    if ! fits_commands "$commands" "$(sum_of_inputs "$commands.jar:$node_jars")" && ! train_commands "$commands"; then
      echo "roster: the training has failed; see $commands.log" >&2
      return 1
    fi
    echo "commands start from $commands"
  else
    if [ -e "$cache.log" ]; then
      echo "roster: the training has failed; see $cache.log" >&2
    else
      echo "roster: expected a folder for the AOT cache that only you can write, got: '${cache%/*}'. Set XDG_CACHE_HOME." >&2
    fi
    return 1
  fi
}

# Prefers the installation's cache to the user's.
find_cache() {
  local own=$cache
  cache=${shared_cache:-}
  cache_is_usable || { cache=$own && cache_is_usable && { [ -z "${shared_cache:-}" ] || is_private "$cache" "$cache.voters"; }; }
}

# For the cache of an installation, which only "roster --train" renews.
report_stale() {
  [ ! -e "$1.sum" ] || ! caches_are_on ||
    echo "roster: the AOT cache $1 is damaged, or older than Java or a jar. For fast starts, run 'roster --train' again." >&2
}

# Adds to the array "options" what the command in the arguments needs to start its nodes from the cache.
use_cache() {
  [[ " $* " != *" --help "* && " $* " != *" -h "* && " $* " != " node"*" --check"[\ =]* ]] || return 0
  if ! find_cache; then
    [ -z "${shared_cache:-}" ] || report_stale "$shared_cache"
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
