#!/usr/bin/env bash
# Runs the pinned Maven version with a supported JDK.
#
#   ./mvnw verify
#
# .mvn/wrapper/maven-wrapper.properties pins the version and its checksum. .mvn/find-jdk.sh selects the JDK.
# Maven is cached in ~/.m2/wrapper/dists (MAVEN_USER_HOME overrides ~/.m2). If it is missing, it is downloaded from
# MVNW_REPOURL or, if that is not set, by any installed Maven 3 with its configured mirror and credentials.
# The usual wrapper names one public host instead, which machines behind a mirror cannot reach.
# Progress goes to stderr, so stdout contains only Maven's output.
set -euo pipefail

script=${BASH_SOURCE[0]}
while [ -L "$script" ]; do
  target=$(readlink "$script")
  case $target in
    /*) script=$target ;;
    *) script=$(dirname "$script")/$target ;;
  esac
done
project=$(cd "$(dirname "$script")" && pwd -P)
# shellcheck source=.mvn/find-jdk.sh
. "$project/.mvn/find-jdk.sh"

say() { printf 'mvnw: %s\n' "$*" >&2; }
fail() {
  say "$@"
  exit 1
}

while IFS='=' read -r key value; do
  case $key in
    distribution) distribution=$value ;;
    distributionSha512Sum) checksum=$value ;;
    fetcher) fetcher=$value ;;
    javaMinimum) java_minimum=$value ;;
  esac
done <"$project/.mvn/wrapper/maven-wrapper.properties"

find_jdk "$java_minimum" || exit 1

IFS=: read -r group artifact version extension classifier <<<"$distribution"
archive=$artifact-$version-$classifier.$extension
dists=${MAVEN_USER_HOME:-$HOME/.m2}/wrapper/dists
maven_home=$dists/$artifact-$version

sha512_of() {
  if command -v sha512sum >/dev/null; then
    sha512sum "$1" | cut -d' ' -f1
  else
    shasum -a 512 "$1" | cut -d' ' -f1
  fi
}

# Puts the archive into folder $1, or says what is missing.
fetch_archive() {
  local path=${group//.//}/$artifact/$version/$archive
  if [ -n "${MVNW_REPOURL:-}" ]; then
    say "fetching $distribution from MVNW_REPOURL"
    if command -v curl >/dev/null; then
      curl -fsSL -o "$1/$archive" "${MVNW_REPOURL%/}/$path" || fail "expected $path under MVNW_REPOURL, curl got none"
    elif command -v wget >/dev/null; then
      wget -q -O "$1/$archive" "${MVNW_REPOURL%/}/$path" || fail "expected $path under MVNW_REPOURL, wget got none"
    else
      fail "MVNW_REPOURL is set, but neither curl nor wget is installed"
    fi
    return
  fi
  local installed
  installed=$(command -v mvn) || fail "expected Maven $version in $maven_home, found none, and nothing to fetch it with.
Do one of these and try again:
  install any Maven 3 (apt-get install maven, brew install maven, sdk install maven): it fetches the right one,
  set MVNW_REPOURL to the address of a Maven repository,
  or unpack $archive so that $maven_home/bin/mvn exists."
  say "fetching $distribution with $installed"
  # Run outside the project: its .mvn/jvm.config is for the Maven that is being fetched.
  (cd "$1" && MAVEN_OPTS="${MAVEN_OPTS:-} --sun-misc-unsafe-memory-access=allow --enable-native-access=ALL-UNNAMED" \
    "$installed" -B -q "$fetcher:copy" -Dartifact="$distribution" -DoutputDirectory="$1" \
    -Dmdep.useBaseVersion=true </dev/null >&2) ||
    fail "$installed could not fetch $distribution (its message is above). Set MVNW_REPOURL, or unpack $archive so that $maven_home/bin/mvn exists."
}

# Safe for concurrent runs: each unpacks into its own folder, and only one rename succeeds.
install_maven() {
  mkdir -p "$dists"
  staging=$(mktemp -d "$dists/.staging.XXXXXX")
  trap 'rm -rf "$staging"' EXIT
  fetch_archive "$staging"
  local found
  found=$(sha512_of "$staging/$archive")
  [ "$found" = "$checksum" ] || fail "expected $archive to have the SHA-512 $checksum, got: $found"
  mkdir "$staging/unpacked"
  tar -xzf "$staging/$archive" -C "$staging/unpacked"
  if ! mv "$staging/unpacked/$artifact-$version" "$maven_home.$$" || ! rename_once "$maven_home.$$" "$maven_home"; then
    rm -rf "$maven_home.$$"
  fi
  [ -x "$maven_home/bin/mvn" ] || fail "expected bin/mvn in $maven_home, found none; remove that folder and try again"
  rm -rf "$staging"
  trap - EXIT
  say "installed Maven $version in $maven_home"
}

# Renames folder $1 to $2 unless $2 is there. Without -T, mv would move $1 *into* a $2 that another run has just made.
rename_once() {
  if mv --version >/dev/null 2>&1; then
    mv -T "$1" "$2" 2>/dev/null
  else
    [ ! -e "$2" ] && mv "$1" "$2"
  fi
}

[ -x "$maven_home/bin/mvn" ] || install_maven

unset M2_HOME MAVEN_HOME
exec "$maven_home/bin/mvn" "$@"
