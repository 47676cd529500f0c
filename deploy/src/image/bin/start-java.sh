# shellcheck shell=bash
# How the launchers of the checkout, the archive and the image start Java. Before they assign any other variable, they set:
#
#   _roster_caller   the output of "declare -px; set +o"

_roster_exports=()
_roster_options=()
only_voters=''

# export_for_java NAME VALUE: a command that Roster runs gets the caller's value back, through a property.
export_for_java() {
  _roster_options+=("-Droster.caller.$1=${!1+=${!1}}")
  _roster_exports+=("$1=$2")
  export "$1=$2"
}

# Java decodes arguments and file names by the locale. C, POSIX and a missing locale have only ASCII.
if [ "$(locale charmap 2>/dev/null)" = ANSI_X3.4-1968 ]; then export_for_java LC_ALL C.UTF-8; fi 2>/dev/null

# These commands take over SIGUSR2, with which the JVM suspends threads, and SIGQUIT, with which jcmd attaches.
if [[ ${1:-} = lock || ${1:-} = register ]]; then
  export_for_java _JAVA_SR_SIGNUM 26 # SIGVTALRM
  _roster_options+=(-XX:+StartAttachListener)
fi

# scan_options TEXT DEPTH: updates "collector", "processors" and "chooses_*" from JVM options and the files that they name.
scan_options() {
  local rest=$1 word file next="(\"[^\"]*\"|'[^']*'|[^[:space:]\"'])+"
  local flag='^(-XX:)?([+-])Use(Serial|Parallel|G1|Z|Shenandoah|Epsilon)GC$'
  while [[ $rest =~ $next ]]; do
    word=${BASH_REMATCH[0]}
    rest=${rest#*"$word"}
    word=${word//[\"\']/}
    file=''
    case $word in
      @*) file=${word#@} ;;
      -XX:VMOptionsFile=* | -XX:Flags=*) file=${word#*=} ;;
      -XX:+AggressiveHeap) collector=Parallel ;;
      # Without the quick compiler, higher thresholds would keep code in the interpreter.
      *-TieredCompilation | *CompilationMode=*) chooses_compiler=yes chooses_tiers=yes ;;
      *TieredStopAtLevel=* | *+TieredCompilation | *JVMCI*) chooses_compiler=yes ;;
      *Tier4*=* | *Tier0Profiling*=* | *CompileThresholdScaling=* | *CICompilerCount=1) chooses_tiers=yes ;;
      *ReservedCodeCacheSize=*) chooses_code_cache=yes ;;
      *[+-]UseTransparentHugePages | *[+-]UseLargePages) chooses_pages=yes ;;
      *ActiveProcessorCount=[1-9]*) processors=${word#*=} ;;
    esac
    if [[ -f $file && -r $file && $2 -lt 3 ]]; then
      scan_options "$(sed -n 's/#.*//; /GC/p; /Tiered/p; /Pages/p; /^[A-Z].*=/p; /-XX:/p' <"$file")" $(($2 + 1))
    elif [[ $word =~ $flag ]]; then
      case ${BASH_REMATCH[2]}${BASH_REMATCH[3]} in
        +*) collector=${BASH_REMATCH[3]} ;;
        "-$collector") collector='' ;;
      esac
    fi
  done
}

# A JVM does not start with two collectors. From Java's own variables and the user's options in $1, this sets:
#
#   collector   the user's choice, such as G1, or nothing
#   quick       the options of short commands, which exit before the optimizing compiler or a parallel collector would help
#   without_g1  the option that cancels the collector of node.args, or nothing
read_user_options() {
  collector='' without_g1='' processors='' chooses_compiler='' chooses_tiers='' chooses_code_cache='' chooses_pages=''
  scan_options "${JAVA_TOOL_OPTIONS:-} ${JDK_JAVA_OPTIONS:-} $1 ${_JAVA_OPTIONS:-}" 0
  quick=(-XX:TieredStopAtLevel=1)
  if [ -z "$collector" ]; then
    quick+=(-XX:+UseSerialGC)
  else
    _roster_options+=("-Droster.collector=$collector") # for the JVMs that this one starts
    [ "$collector" = G1 ] || without_g1=-XX:-UseG1GC
  fi
}

# may_set FLAG KEY ARGUMENT...: succeeds unless a node's arguments and its configuration file certainly lack an option.
may_set() {
  local -x LC_ALL=C
  local word previous=''
  for word in "${@:3}"; do
    [ "$previous" != --config ] || word=--config=$word
    case $word in
      "$1"* | @*) return 0 ;;
      # Reading a pipe would empty it. The file may be UTF-16.
      --config=*) [ -f "${word#*=}" ] && ! grep -aqiE '^[^#]*(".*)?'"($2|include)" < <(tr -d '\0' <"${word#*=}") || return 0 ;;
    esac
    previous=$word
  done
  return 1
}

# may_load_modules CLASS_PATH ARGUMENT...: succeeds unless such a node certainly has no module.
may_load_modules() {
  local jars
  IFS=: read -ra jars <<<"$1"
  [ -n "${ROSTER_MODULES:-}" ] || may_set --module modules "${@:2}" ||
    LC_ALL=C grep -qF META-INF/services/io.roster.worker.RosterModule /dev/null ${jars[@]+"${jars[@]}"}
}

# Prints the options that use the optimizing compiler only for cryptography, which needs it for the processor's AES
# instructions. Each method goes there first, after 8 calls. All others exceed their node limit at once, and the quick
# compiler then takes them without profiling. A file of compiler directives would print a line on standard output.
cryptography_options() {
  local methods
  printf -- '-XX:%s ' CompileThresholdScaling=0.5 Tier0ProfilingStartPercentage=0 Tier4InvocationThreshold=0 \
    CompileCommand=quiet 'CompileCommand=MaxNodeLimit,*::*,1'
  for methods in com.sun.crypto.provider.{'GaloisCounterMode::impl*','GHASH::*','CounterMode::*','AES*::*Block'} \
    'sun.security.util.math.intpoly.*::*' 'java.math.BigInteger::montgomery*'; do
    printf -- '-XX:CompileCommand=MaxNodeLimit,%s,80000 ' "$methods"
  done
}

# Those options would override the user's, also in $node_args. GraalVM's compiler has no node limit.
can_limit_compiler() {
  [ -z "$chooses_tiers" ] && ! grep -qE '^[^#]*(Tiered|JVMCI|CICompilerCount|GRAALVM)' \
    "$node_args" "$(dirname "$(readlink -f "$java")")/../release"
}

# Succeeds if Java will count at most four. nproc obeys OpenMP's variables, and ignores the CPU limit of a container.
has_few_processors() {
  local quota period group=/sys/fs/cgroup
  read -r quota period <"$group/cpu.max" ||
    { read -r quota <"$group/cpu/cpu.cfs_quota_us" && read -r period <"$group/cpu/cpu.cfs_period_us"; } || quota=max
  [[ -z $processors && $quota = [1-9]* && $quota -le 4*period ]] ||
    [ "${processors:-$(OMP_NUM_THREADS='' OMP_THREAD_LIMIT='' nproc || getconf _NPROCESSORS_ONLN)}" -le 4 ]
}

# tune_node CLASS_PATH ARGUMENT...: after read_user_options, sets the options of a node that node.args cannot hold:
#
#   pages         huge pages, if Linux offers them. Elsewhere, the option is an error or prints a warning
#   compiler      on few processors, only the quick compiler for a node without modules. Its code then counts no branches
#                 for the optimizing compiler, which would need minutes of full load to pay off. Otherwise "late_compiler"
#   late_compiler on few processors, ten times the JDK's thresholds for the optimizing compiler. With the JDK's own, it
#                 takes half of the processors for code that hardly runs
#   tls_compiler  the value of "compiler" if this node has certificates
#   only_voters   "yes" for a node that probably has voters and no workers, so that it needs no Hazelcast
tune_node() {
  local has_modules=''
  pages='' compiler='' late_compiler='' tls_compiler='' only_voters=''
  ! may_load_modules "$@" || has_modules=yes
  case $has_modules$2 in
    node) [ -z "${ROSTER_QUORUM_VOTERS:-}" ] && ! may_set --quorum voters "${@:2}" || only_voters=yes ;;
    cluster) [[ " $* " = *" --no-quorum"* ]] || only_voters=yes ;;
  esac
  if [[ -z $chooses_pages && ${collector:-G1} = G1 ]] && grep -qE '\[(always|madvise)]' /sys/kernel/mm/transparent_hugepage/enabled; then
    pages=-XX:+UseTransparentHugePages
  fi
  has_few_processors || return 0
  ! grep -qE '^[^#]*(Tier4|CompileThresholdScaling|-TieredCompilation|CompilationMode)' "$node_args" || chooses_tiers=yes
  if [ -z "$chooses_tiers" ]; then
    late_compiler=$(printf -- '-XX:Tier4%s ' InvocationThreshold=50000 MinInvocationThreshold=6000 CompileThreshold=150000 BackEdgeThreshold=400000)
  fi
  compiler=$late_compiler
  if [ -z "$chooses_compiler$has_modules" ]; then
    compiler=-XX:TieredStopAtLevel=1
    [ -n "$chooses_code_cache" ] || compiler+=' -XX:ReservedCodeCacheSize=240m' # the usual size, which the first option would reduce
    if can_limit_compiler; then tls_compiler=$(cryptography_options); else tls_compiler=$compiler; fi
    if [ -n "${ROSTER_CLUSTER_CERTS:-}" ] || may_set --certs certs "${@:2}"; then compiler=$tls_compiler; fi
  fi
} 2>/dev/null

# start_java JAVA ARGUMENT...: an assignment in a launcher also changes an exported variable of that name, so this
# first declares the caller's again. That fails only for read-only variables.
start_java() {
  set -- "$1" ${_roster_options[@]+"${_roster_options[@]}"} "${@:2}"
  export -n JAVA_HOME
  {
    eval "$_roster_caller" || true
    [ ${#_roster_exports[@]} = 0 ] || export "${_roster_exports[@]}"
  } 2>/dev/null
  exec "$@"
}
