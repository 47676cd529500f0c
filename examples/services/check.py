"""Restarts and kills the example's instances and their nodes under steady requests.

    python3 check.py ROSTER [--short]

ROSTER is the roster command. The applications run on JAVA21_HOME, or else on JAVA_HOME.
--short only checks that a caller finds and drops one instance, with one node and no time limits.
"""

import http.client
import json
import os
import subprocess
import sys
import tempfile
import threading
import time
from pathlib import Path

TTL = 15
PATIENCE = 180
CALLER = 18090
INSTANCES = [18091, 18092, 18093]
NODES = [17021, 17022, 17023]
SMALL_JVM = ["-Xmx256m", "-XX:TieredStopAtLevel=1"]
JAR = Path(__file__).parent / "target/services.jar"

logs = tempfile.TemporaryDirectory()
running = {}  # by port
replies = []  # (when the request began, the port of the instance or None for a failure)


def request(port, path, body=None):
    """Returns the reply, or None for any failure. Never repeats a request."""
    connection = http.client.HTTPConnection("127.0.0.1", port, timeout=60)
    try:
        connection.request("POST" if body else "GET", path, body, {"Content-Type": "application/json"})
        reply = connection.getresponse()
        return reply.read().decode() if reply.status < 300 else None
    except (OSError, http.client.HTTPException):
        return None
    finally:
        connection.close()


def call():
    reply = request(CALLER, "/")
    return int(reply.split()[-1]) if reply else None


def call_steadily():
    while True:
        replies.append((time.monotonic(), call()))
        time.sleep(0.02)


def expect(condition, what):
    if not condition:
        raise AssertionError("expected " + what)


def wait_for(what, condition):
    deadline = time.monotonic() + PATIENCE
    while not condition():
        expect(time.monotonic() < deadline, f"{what} within {PATIENCE} s")
        for port, process in running.items():
            expect(process.poll() is None, f"the program on port {port} to keep running")
        time.sleep(0.1)


def start(port, *command):
    environment = dict(os.environ, ROSTER_JAVA_OPTS=" ".join(SMALL_JVM))
    with open(f"{logs.name}/{port}.log", "a") as log:
        running[port] = subprocess.Popen(command, stdout=log, stderr=log, env=environment)


def start_nodes(ports):
    seeds = ",".join(f"127.0.0.1:{port}" for port in NODES)
    for port in ports:
        start(port, sys.argv[1], "node", f"--name=n{port}", f"--port={port}", f"--seeds={seeds}",
              "--client-owns=services/", f"--ready-within={PATIENCE}")
    wait_for("ready nodes", lambda: all(request(port + 200, "/health/ready") for port in ports))


def start_application(port, *options):
    home = os.environ.get("JAVA21_HOME") or os.environ.get("JAVA_HOME")
    links = ",".join(f"127.0.0.1:{node + 100}" for node in NODES)
    start(port, f"{home}/bin/java" if home else "java", *SMALL_JVM, "-jar", JAR,
          f"--server.port={port}", f"--roster.client.addresses={links}",
          "--spring.profiles.active=" + ("caller" if port == CALLER else "default"),
          "--management.health.roster.enabled=true", "--management.endpoint.health.show-details=always", *options)


def stop(ports, how):
    for port in ports:
        how(running[port])
    for port in ports:
        running[port].wait(PATIENCE)
        del running[port]


def set_status(port, status):
    reply = request(port, "/actuator/serviceregistry", json.dumps({"status": status}))
    expect(reply is not None, f"the status {status} to be accepted")


def replies_since(moment):
    return [(at - moment, port) for at, port in replies if at >= moment]


def await_replies(ports, after=0):
    """Waits until each instance has replied to a request that began `after` seconds from now."""
    moment = time.monotonic() + after
    wait_for(f"replies from {ports}", lambda: set(ports) <= {port for _, port in replies_since(moment)})


def without_failures(row, action):
    began = time.monotonic()
    action()
    ports = [port for _, port in replies_since(began)]
    print(f"{row}: {ports.count(None)} of {len(ports)} requests failed", flush=True)
    expect(None not in ports, "no failed request")


def report_last(row, outcome, limit):
    """Times the last request with that outcome. As in the drills, lateness alone is no failure."""
    began = time.monotonic()
    await_replies(INSTANCES[1:], after=limit + 6)
    last = max((at for at, port in replies_since(began) if port == outcome), default=0)
    print(f"{'late: ' if last > limit else ''}{row}: its last request began after {last:.2f} s", flush=True)
    expect(last < limit + 5, f"no request after {limit} s")


def restart_instances():
    for port in INSTANCES:
        stop([port], subprocess.Popen.terminate)
        start_application(port)
        await_replies(INSTANCES)


def kill_the_callers_node():
    health = json.loads(request(CALLER, "/actuator/health/roster"))
    port = int(health["details"]["node"][1:].split("#")[0])
    stop([port], subprocess.Popen.kill)
    await_replies(INSTANCES, after=TTL + 5)
    start_nodes([port])


def restart_nodes(how, outage):
    stop(NODES, how)
    await_replies(INSTANCES, after=outage)
    start_nodes(NODES)
    await_replies(INSTANCES, after=TTL + 10)


def take_out_of_service():
    set_status(INSTANCES[0], "OUT_OF_SERVICE")
    report_last("an instance out of service", INSTANCES[0], limit=1)
    set_status(INSTANCES[0], "UP")
    await_replies(INSTANCES)


def check_all():
    start_nodes(NODES)
    for port in [CALLER, *INSTANCES]:
        start_application(port)
    threading.Thread(target=call_steadily, daemon=True).start()
    await_replies(INSTANCES)
    without_failures("a rolling restart of the instances", restart_instances)
    without_failures("kill -9 of the caller's node", kill_the_callers_node)
    without_failures("a stop and start of all nodes", lambda: restart_nodes(subprocess.Popen.terminate, TTL))
    without_failures("kill -9 and start of all nodes", lambda: restart_nodes(subprocess.Popen.kill, 0))
    without_failures("OUT_OF_SERVICE and UP", take_out_of_service)
    stop(INSTANCES[:1], subprocess.Popen.kill)
    report_last("kill -9 of an instance", None, limit=TTL + 1)


def check_short():
    instance = INSTANCES[0]
    start_application(CALLER)
    properties = Path(logs.name, "refreshed.properties")
    properties.write_text("management.endpoints.web.exposure.include=serviceregistry,refresh\n")
    start_application(instance, f"--spring.config.additional-location={properties}")
    start_nodes(NODES[:1])
    wait_for("a reply", lambda: call() == instance)
    set_status(instance, "OUT_OF_SERVICE")
    wait_for("no instance in service", lambda: call() is None)
    set_status(instance, "UP")
    wait_for("a reply again", lambda: call() == instance)
    properties.write_text(properties.read_text() + "roster.cloud.metadata.status=DOWN\n")
    expect(request(instance, "/actuator/refresh", "{}"), "a refresh")
    wait_for("the refreshed metadata", lambda: call() is None)
    print("ok: the load balancer finds and drops an instance")


if __name__ == "__main__":
    if len(sys.argv) < 2 or sys.argv[1].startswith("-") or sys.argv[2:] not in ([], ["--short"]):
        sys.exit(__doc__)
    try:
        check_short() if sys.argv[2:] else check_all()
    except Exception:
        for file in sorted(Path(logs.name).iterdir()):
            lines = [line for line in file.read_text().splitlines() if not line.startswith("\t")]
            print(f"==> {file.name}", *lines[-40:], sep="\n")
        raise
    finally:
        stop(list(running), subprocess.Popen.kill)
        logs.cleanup()
