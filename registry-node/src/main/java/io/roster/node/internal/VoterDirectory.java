package io.roster.node.internal;

import io.roster.node.config.BadOption;
import io.roster.node.config.NodeOptions;
import io.roster.node.log.internal.file.DiskFolder;
import io.roster.node.log.internal.file.LogFile;
import io.roster.node.log.internal.file.LogFolder;
import java.util.Optional;

/** Refuses a start with which a node would forget what the voters have granted. */
public final class VoterDirectory {

  private VoterDirectory() {}

  /** The folder of this node's log. Empty without a data directory. */
  public static Optional<LogFolder> of(NodeOptions options) {
    return options.dataDirectory().map(it -> DiskFolder.ofNode(it, options.name().value()));
  }

  /** Throws {@link BadOption} if the voters do not fit the folder. It writes nothing. */
  public static void check(NodeOptions options, Optional<LogFolder> folder) {
    if (folder.isEmpty() && options.quorumVoters().contains(options.name())) {
      throw new BadOption(
          "roster.data-dir",
          "a directory in which the voter %s keeps its log (--data-dir, or withDataDirectory)"
              .formatted(options.name()),
          "none");
    }
    if (options.quorumVoters().isEmpty() && folder.filter(LogFile::knowsVoters).isPresent()) {
      throw new BadOption(
          "roster.quorum.voters",
          "the voters (--quorum), because %s shows that this cluster has some"
              .formatted(folder.get().path()),
          "none. To do without voters, see 'Turn it off' in docs/operations/voters.md");
    }
  }
}
