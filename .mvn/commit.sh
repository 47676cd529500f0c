#!/bin/sh
# Prints the commit of this source tree and its date, or nothing if they are unknown.

# "git archive" fills this in, as .gitattributes asks.
archived='$Format:%H %cs$'

# Without --git-dir, git would find any repository that the tree was unpacked in.
git --git-dir="$(dirname "$0")/../.git" log -1 --no-show-signature --format='%H %cs' 2>/dev/null ||
  case $archived in [0-9a-f]*) echo "$archived" ;; esac
