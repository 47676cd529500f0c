package io.roster.node.admin.internal.registry;

import static java.nio.charset.StandardCharsets.UTF_8;

import com.google.common.collect.Iterators;
import io.roster.core.identity.Pid;
import io.roster.core.identity.ProcessName;
import io.roster.node.admin.AdminRoutes;
import io.roster.node.admin.AdminRoutes.Request;
import io.roster.node.admin.internal.list.ListBatches;
import io.roster.node.admin.internal.list.ListPager;
import io.roster.node.admin.internal.list.ListQuery;
import io.roster.node.common.internal.KeyRange;
import io.roster.node.groups.Groups;
import io.roster.node.groups.Topics;
import io.roster.node.groups.internal.GroupSize;
import io.roster.node.groups.internal.TopicSize;
import java.net.URLDecoder;
import java.net.URLEncoder;

/** HTTP routes that list groups, their members and topics. Each can be millions. */
public record GroupRoutes(Groups groups, Topics topics) {

  /** Joins wait while so many members are copied. */
  private static final int BATCH_MAX = 1_024;

  /** The components are JSON keys. */
  record MemberRow(String node, String pid) {}

  public void install(AdminRoutes routes) {
    routes.get("/groups", this::listGroups);
    routes.get("/groups/{scope}/{group}", this::listMembers);
    routes.get("/topics", this::listTopics);
  }

  private Object listGroups(Request request) {
    var query = ListQuery.of(request);
    String[] after = query.after().split("/", 2);
    var range = new KeyRange(query.prefix(), after.length == 2 ? after[1] : "");
    return new ListPager<>(GroupSize.class, GroupSize::group, GroupRoutes::key)
        .answerSorted(request, groups.sizesFrom(URLDecoder.decode(after[0], UTF_8), range));
  }

  /** A scope can have a slash. */
  private static String key(GroupSize row) {
    return URLEncoder.encode(row.scope(), UTF_8) + "/" + row.group();
  }

  private Object listMembers(Request request) {
    var query = ListQuery.of(request);
    Groups scope = groups.scope(request.segment("scope"));
    String group = new ProcessName(request.segment("group")).value(); // before the response begins
    var pids =
        new ListBatches<>(
                (after, count) -> scope.membersAfter(group, ListQuery.pidOf(after), count),
                Pid::toString,
                BATCH_MAX)
            .after(query.after(), query.limit());
    return new ListPager<>(MemberRow.class, MemberRow::node, MemberRow::pid)
        .answerSorted(
            request,
            Iterators.transform(pids, it -> new MemberRow(it.nodeName().value(), it.toString())));
  }

  private Object listTopics(Request request) {
    var query = ListQuery.of(request);
    return new ListPager<>(TopicSize.class, TopicSize::topic)
        .answerSorted(request, topics.subscriptions(new KeyRange(query.prefix(), query.after())));
  }
}
