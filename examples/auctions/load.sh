#!/bin/sh
# The load of a drill: deposits, bids and likes on three instances, until it is stopped. Argument: the port of the first.
# It ignores errors, because an instance is down at times, and the drill sees each failed call to a worker by itself.
at="localhost:[$1-$(($1 + 2))]"
send() { curl -s -m 10 "$@" >/dev/null; }

closes=$(date -u -d "+1 day" +%FT%TZ 2>/dev/null || date -u -v+1d +%FT%TZ)
for round in $(seq 100000); do
  send -X PUT "$at/auctions/lot[1-5]" -d "seller=sam&item=lamp&closesAt=$closes"
  send "$at/wallets/user[0-9]/deposits" -d cents=1000
  send "$at/auctions/lot[1-5]/bids" -d "bidder=user$((round % 10))&cents=$((round * 10))"
  send -X POST "$at/auctions/lot[1-5]/likes"
  sleep 1
done
