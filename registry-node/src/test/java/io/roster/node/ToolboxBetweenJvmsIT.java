package io.roster.node;

import io.roster.node.config.HostPort;
import java.nio.file.Path;

class ToolboxBetweenJvmsIT extends ToolboxContract {

  @Override
  String startOther(Path folder) throws Exception {
    opened.add(
        NodeJvm.start(folder, Puppet.class, "there", HostPort.of(here.gossipAddress()).toString()));
    return "there";
  }
}
