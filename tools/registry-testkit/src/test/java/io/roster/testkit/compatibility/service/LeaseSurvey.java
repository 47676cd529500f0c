package io.roster.testkit.compatibility.service;

import static io.roster.testkit.compatibility.service.ServiceClient.patiently;

import com.google.gson.JsonElement;
import com.google.gson.JsonParser;
import io.roster.node.RosterNode;
import io.roster.node.cli.Main;
import io.roster.node.config.NodeOptions;
import io.roster.testkit.compatibility.program.AdminPort;
import io.roster.testkit.compatibility.program.JsonKeys;
import io.roster.testkit.compatibility.program.NameSurvey;
import java.io.PrintWriter;
import java.io.StringWriter;
import java.time.Duration;
import java.util.List;
import java.util.Map;

/** Like {@link NameSurvey}, for the admin routes of leases and the commands of the registry. */
public record LeaseSurvey(RosterNode node, AdminPort admin) {

  public static void main(String[] args) {
    try {
      var node = RosterNode.start(NodeOptions.loopback("a").port(0).withClientOwns("shop/"));
      new LeaseSurvey(node, new AdminPort("127.0.0.1:" + node.adminAddress().getPort())).run();
      Runtime.getRuntime().halt(0); // the commands would run forever
    } catch (Exception e) {
      e.printStackTrace();
      Runtime.getRuntime().halt(1);
    }
  }

  private void run() {
    admin.json("GET /health/ready", "");
    String json = " --json --admin " + admin.address();
    String key = openLease();
    print("GET /leases", admin.json("GET /leases", ""));
    print("GET /leases/{}", admin.json("GET /leases/" + key, ""));
    print("roster leases", NameSurvey.run("leases" + json));
    print("POST /leases/{}/end", admin.json("POST /leases/" + key + "/end", ""));
    print("roster leases end", NameSurvey.run("leases end " + openLease() + json));

    firstEvent("lock", "shop/door -- true");
    var _ = node.announce("shop/cart", Map.of());
    firstEvent("watch", "shop/");
    holders(json);
    firstEvent("register", "shop/web");
  }

  /** Lists a name and a lock that a lease holds. */
  private void holders(String json) {
    var _ = node.lease(Duration.ofHours(1)).lock("shop/till", Duration.ofMinutes(1));
    for (String list : List.of("names", "locks")) {
      print("GET /" + list, admin.awaitRows("/" + list, rows -> !rows.isEmpty()));
      print("roster " + list, NameSurvey.run(list + json));
    }
    print("GET /names/{}", admin.json("GET /names/shop%2Fcart", ""));
    print("roster whereis", NameSurvey.run("whereis shop/cart" + json));
    print("GET /history", admin.json("GET /history?name=shop%2Fcart", ""));
    print("roster history", NameSurvey.run("history shop/cart" + json));
  }

  /** Returns its key. */
  private String openLease() {
    admin.awaitRows("/leases", List::isEmpty);
    var _ = node.lease(Duration.ofHours(1));
    var leases = admin.awaitRows("/leases", rows -> !rows.isEmpty()).getAsJsonArray();
    return leases.get(0).getAsJsonObject().get("key").getAsString();
  }

  private void firstEvent(String command, String arguments) {
    var output = new StringWriter();
    var writer = new PrintWriter(output);
    var line =
        "%s --json --connect 127.0.0.1:%s %s"
            .formatted(command, node.linkAddress().getPort(), arguments);
    Thread.startVirtualThread(() -> Main.run(writer, writer, line.split(" ")));
    String event =
        patiently(line)
            .until(
                () ->
                    output.toString().lines().filter(it -> it.matches("\\{.*\"name\".*}")).toList(),
                events -> !events.isEmpty())
            .getFirst();
    print("roster " + command, JsonParser.parseString(event));
  }

  private static void print(String source, JsonElement json) {
    JsonKeys.of(source, json).forEach(System.out::println);
  }
}
