package io.roster.node.admin.internal.health;

import static com.google.common.base.Preconditions.checkState;

import io.roster.net.membership.Member;
import io.roster.net.wire.ClusterFeature;
import io.roster.node.admin.Doctor;
import io.roster.node.admin.NodeView;
import io.roster.node.fleet.internal.store.Database;
import io.roster.node.fleet.internal.store.StoreException;
import java.util.List;

/** The last step of an upgrade, for a database that keeps its schema for earlier versions. */
public record SchemaUpgrade(Database database, List<Member> members) {

  public static final NodeView.Check REMINDER =
      new NodeView.Check(
          "store schema",
          true,
          Doctor.WARNING
              + "the database keeps its schema for earlier versions, so each write stores all keys, timers and sends of its worker; run 'roster finish-upgrade' once all nodes are upgraded and you need no rollback");

  /** Throws {@link IllegalStateException} if an old node is up. */
  public void finish() throws StoreException {
    var old =
        members.stream()
            .filter(
                it ->
                    it.isUp()
                        && !ClusterFeature.SQL_SCHEMA_3.isIn(it.metadata().protocols().newest()))
            .map(it -> it.id().name())
            .toList();
    checkState(old.isEmpty(), "expected no old node to be up, got: %s", old);
    database.finishUpgrade();
  }
}
