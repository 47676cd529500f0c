%% The workloads of `roster bench` on OTP. Prints a line "figure", key, rounds for each.
%% A rate has five rounds after a warm-up, as on our side.
%% Divisor scales the workloads down. It is 1 for a full run.
-module(roster_peer).
-behaviour(gen_server).
-export([main/2, serve/1, subscriber/0]).
-export([init/1, handle_call/3, handle_cast/2, handle_info/2]).

-define(CALLS, 200000).
-define(CASTS, 1000000).

%% A server that counts.
init(Count) -> {ok, Count}.
handle_call(get, _From, Count) -> {reply, Count, Count}.
handle_cast({load, _}, Count) -> {noreply, Count + 1};
handle_cast({add, N}, Count) -> {noreply, Count + N}.
handle_info(Publisher, Count) when is_pid(Publisher) -> Publisher ! heard, {noreply, Count};
handle_info(_, Count) -> {noreply, Count}.

start() -> {ok, Pid} = gen_server:start(?MODULE, 0, []), Pid.
start(N) -> [start() || _ <- lists:seq(1, N)].

%% Runs on a peer node: a server under a registered name.
serve(Name) -> {ok, Pid} = gen_server:start({local, Name}, ?MODULE, 0, []), Pid.

subscriber() -> Pid = start(), ok = pg:join(news, Pid), Pid.

main(Divisor, Keys) ->
  put(divisor, Divisor),
  {Remote, Local} = lists:partition(fun is_remote/1, Keys),
  [work(Key) || Key <- Local],
  Remote =:= [] orelse remote(Remote).

is_remote(Key) -> lists:prefix("remote_", atom_to_list(Key)).

work(spawn) -> N = count(?CALLS), rate(spawn, N, fun() -> spawn_and_exit(N) end);
work(send_1_1) -> N = count(?CASTS), rate(send_1_1, N, fun() -> send_and_receive(N) end);
work(call_1_1) -> calls(call_1_1, start(1));
work(call_100_1) -> calls(call_100_1, lists:duplicate(100, start()));
work(call_100_100) -> calls(call_100_100, start(100));
work(cast_1_1) -> casts(cast_1_1, start(1));
work(cast_8_1) -> casts(cast_8_1, lists:duplicate(8, start()));
work(cast_100_100) -> casts(cast_100_100, start(100));
work(million_servers) ->
  N = count(1000000),
  figure(million_servers, elapsed(fun() -> start(N) end) / 1.0e9);
work(server_bytes) -> bytes(server_bytes, fun start/0);
work(process_bytes) -> bytes(process_bytes, fun idle/0).

calls(Key, Servers) -> each(Key, Servers, fun call/2, ?CALLS).
casts(Key, Servers) -> each(Key, Servers, fun cast/2, ?CASTS).

each(Key, Servers, Work, Full) ->
  Parties = length(Servers),
  N = max(count(Full), Parties),
  rate(Key, N, fun() -> together(Servers, Work, N div Parties) end).

%% Uses the default call timeout.
call(_, 0) -> ok;
call(Server, N) -> gen_server:call(Server, get), call(Server, N - 1).

cast(Server, N) -> cast(Server, {add, 1}, N).

cast(Server, _, 0) -> gen_server:call(Server, get, infinity);
cast(Server, Message, N) -> gen_server:cast(Server, Message), cast(Server, Message, N - 1).

send_and_receive(N) ->
  Self = self(),
  Sink = spawn(fun() -> sink(N), Self ! received end),
  spawn(fun() -> send(Sink, N) end),
  receive received -> ok end.

send(_, 0) -> ok;
send(Sink, N) -> Sink ! message, send(Sink, N - 1).

sink(0) -> ok;
sink(N) -> receive message -> sink(N - 1) end.

spawn_and_exit(N) ->
  Self = self(),
  spawn(fun() -> spawn_all(N), Self ! spawned end),
  receive spawned -> ok end.

spawn_all(0) -> ok;
spawn_all(N) -> spawn(fun() -> ok end), spawn_all(N - 1).

idle() -> spawn(fun() -> receive stop -> ok end end).

bytes(Key, Start) ->
  N = max(count(500000), 10000),
  erlang:garbage_collect(),
  Before = erlang:memory(total),
  Pids = [Start() || _ <- lists:seq(1, N)],
  erlang:garbage_collect(),
  figure(Key, (erlang:memory(total) - Before) / length(Pids)),
  [exit(Pid, kill) || Pid <- Pids].

remote(Keys) ->
  Nodes = [begin
             {ok, _, Node} = peer:start_link(#{name => peer:random_name(), host => "localhost",
                                               args => ["-pa", "."], connection => standard_io}),
             pong = net_adm:ping(Node),
             Node
           end || _ <- [1, 2]],
  ok = global:sync(),
  [Node | _] = Nodes,
  erpc:call(Node, ?MODULE, serve, [echo]),
  erpc:multicall([node() | Nodes], pg, start, [pg]),
  [remote(Key, {echo, Node}) || Key <- Keys].

remote(remote_call_p50, Server) -> figure(remote_call_p50, time_of_call(Server, 0.50));
remote(remote_call_p99, Server) -> figure(remote_call_p99, time_of_call(Server, 0.99));
remote(remote_call_1, Server) -> each(remote_call_1, [Server], fun call/2, 20000);
remote(remote_call_100, Server) ->
  each(remote_call_100, lists:duplicate(100, Server), fun call/2, 100000);
remote(remote_cast, Server) -> each(remote_cast, [Server], fun cast/2, 500000);
remote(remote_cast_8, Server) -> each(remote_cast_8, lists:duplicate(8, Server), fun cast/2, 500000);
remote(remote_cast_kib, Server) ->
  Message = {load, binary:copy(<<0>>, 1024)},
  each(remote_cast_kib, [Server], fun(To, N) -> cast(To, Message, N) end, 100000);
remote(remote_rpc_1, {_, Node}) -> each(remote_rpc_1, [Node], fun rpc/2, 20000);
remote(remote_rpc_100, {_, Node}) -> each(remote_rpc_100, lists:duplicate(100, Node), fun rpc/2, 100000);
remote(remote_join, _) ->
  Members = [{I div 10, start()} || I <- lists:seq(0, max(count(10000), 10) - 1)],
  rate(remote_join, length(Members), fun() -> change(Members, join, 10), change(Members, leave, 0) end);
remote(remote_publish, _) ->
  N = count(10000),
  [erpc:call(lists:nth(I rem 3 + 1, [node() | nodes()]), ?MODULE, subscriber, []) || I <- lists:seq(1, N)],
  await_members(node(), news, N),
  rate(remote_publish, 50, fun() -> publish(N, 50) end);
remote(remote_register, _) ->
  N = count(1000),
  rate(remote_register, N, fun() -> register_all(N) end);
remote(remote_names_single, _) -> steady(remote_names_single, fun names_single/1);
remote(remote_names_many, _) -> steady(remote_names_many, fun names_many/1).

%% Warms up until a round is no faster than the one before, for at most five rounds.
steady(Key, Round) ->
  Timed = fun() -> Round(erlang:monotonic_time(millisecond) + max(count(2000), 50)) end,
  Early = warm_up(Timed, [Timed()]),
  figure(Key, [Timed() || _ <- [1, 2, 3]], Early).

warm_up(_, [Last, Before | _] = Rates) when Last =< Before * 1.03; length(Rates) =:= 5 -> Rates;
warm_up(Round, Rates) -> warm_up(Round, [Round() | Rates]).

names_single(End) ->
  Begun = erlang:monotonic_time(nanosecond),
  Pair = fun(I) ->
           Name = name(I rem 1000),
           yes = global:register_name(Name, self()),
           global:unregister_name(Name)
         end,
  per_second(length(until(End, Pair, 0)), Begun).

%% global allows a process only one name, so each name gets a new process.
names_many(End) ->
  Begun = erlang:monotonic_time(nanosecond),
  Parties = max(count(1000), 20),
  Monitors = [spawn_monitor(fun() ->
                              Register = fun(I) ->
                                           Pid = idle(),
                                           yes = global:register_name(name(I * Parties + P), Pid),
                                           Pid
                                         end,
                              exit({owners, until(End, Register, 0)})
                            end) || P <- lists:seq(1, Parties)],
  Owners = lists:append([receive {'DOWN', Ref, _, _, Why} -> {owners, Pids} = Why, Pids end
                         || {_, Ref} <- Monitors]),
  Rate = per_second(length(Owners), Begun),
  [Pid ! stop || Pid <- Owners],
  [await_no_names(Node) || Node <- [node() | nodes()]],
  Rate.

%% Runs Work at least once, and returns its results.
until(End, Work, I) ->
  Result = Work(I),
  case erlang:monotonic_time(millisecond) < End of
    true -> [Result | until(End, Work, I + 1)];
    false -> [Result]
  end.

name(I) -> integer_to_binary(10000000000000000000 + I).

per_second(Count, Begun) -> Count * 1.0e9 / (erlang:monotonic_time(nanosecond) - Begun).

await_no_names(Node) ->
  case erpc:call(Node, global, registered_names, []) of
    [] -> ok;
    _ -> timer:sleep(10), await_no_names(Node)
  end.

rpc(_, 0) -> ok;
rpc(Node, N) -> N = erpc:call(Node, erlang, abs, [N], 60000), rpc(Node, N - 1).

change(Members, Change, Expected) ->
  [ok = pg:Change(Group, Pid) || {Group, Pid} <- Members],
  {Last, _} = lists:last(Members),
  [await_members(Node, Last, Expected) || Node <- nodes()].

await_members(Node, Group, N) ->
  length(erpc:call(Node, pg, get_members, [Group])) =:= N orelse await_members(Node, Group, N).

%% Every subscriber answers the last publication.
publish(Subscribers, Times) ->
  [[Pid ! News || Pid <- pg:get_members(news)] || News <- lists:seq(2, Times) ++ [self()]],
  [receive heard -> ok end || _ <- lists:seq(1, Subscribers)].

time_of_call(Server, Quantile) ->
  call(Server, count(20000)),
  N = count(50000),
  Times = fun() -> lists:sort([elapsed(fun() -> call(Server, 1) end) || _ <- lists:seq(1, N)]) end,
  [lists:nth(max(1, round(N * Quantile)), Times()) / 1000 || _ <- [1, 2, 3]].

%% One caller registers and unregisters names sequentially.
register_all(N) ->
  Pids = [idle() || _ <- lists:seq(1, N)],
  Names = [{bench, I} || I <- lists:seq(1, N)],
  [yes = global:register_name(Name, Pid) || {Name, Pid} <- lists:zip(Names, Pids)],
  [global:unregister_name(Name) || Name <- Names],
  [Pid ! stop || Pid <- Pids].

together(Servers, Work, N) ->
  Monitors = [spawn_monitor(fun() -> Work(Server, N) end) || Server <- Servers],
  [receive {'DOWN', Ref, process, Pid, normal} -> ok end || {Pid, Ref} <- Monitors].

count(Full) -> max(Full div get(divisor), 1).

rate(Key, Count, Work) ->
  [Early | Rounds] = [Count * 1.0e9 / max(elapsed(Work), 1) || _ <- lists:seq(0, 5)],
  figure(Key, Rounds, [Early]).

elapsed(Work) ->
  T = erlang:monotonic_time(nanosecond),
  Work(),
  erlang:monotonic_time(nanosecond) - T.

figure(Key, Value) when is_number(Value) -> figure(Key, [Value]);
figure(Key, Rounds) -> io:format("figure\t~s\t~s~n", [Key, numbers(Rounds)]).

%% Early has the rounds of the warm-up, which is shorter than a minute.
figure(Key, Rounds, Early) -> io:format("figure\t~s\t~s;~s~n", [Key, numbers(Rounds), numbers(Early)]).

numbers(Rounds) -> lists:join(" ", [io_lib:format("~.6f", [Value * 1.0]) || Value <- Rounds]).
