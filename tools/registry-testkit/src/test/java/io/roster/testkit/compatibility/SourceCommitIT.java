package io.roster.testkit.compatibility;

import static java.nio.charset.StandardCharsets.UTF_8;
import static org.assertj.core.api.Assertions.assertThat;

import io.roster.node.common.internal.SourceCommit;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.io.TempDir;

/** Runs the script from which the build gets the commit, in each kind of source tree. */
@Tag("compatibility")
class SourceCommitIT {

  private static final String COMMIT =
      "git -c user.name=test -c user.email=test@example.com commit -q --allow-empty -m test";

  @TempDir private Path repository;

  private SourceCommit first = SourceCommit.UNKNOWN;

  @BeforeEach
  void commitTwice() throws Exception {
    Files.createDirectory(repository.resolve(".mvn"));
    for (var file : List.of(".gitattributes", ".mvn/commit.sh")) {
      Files.copy(Build.current().root().resolve(file), repository.resolve(file));
    }
    run("git init -q && git add . && GIT_COMMITTER_DATE=2026-03-04T12:00:00Z " + COMMIT);
    first = new SourceCommit(run("git rev-parse HEAD").substring(0, 8), "2026-03-04");
    run(COMMIT);
  }

  @Test
  void a_checkout_and_a_worktree_have_their_own_heads() throws Exception {
    run("git worktree add -q --detach 'a tree' HEAD~");

    assertThat(commitOf(".").hash()).isEqualTo(run("git rev-parse HEAD").substring(0, 8));
    assertThat(commitOf("a tree")).isEqualTo(first);
  }

  @Test
  void an_archive_keeps_its_commit_inside_another_repository() throws Exception {
    run("git archive --prefix=unpacked/ HEAD~ | tar -xf -");

    assertThat(commitOf("unpacked").describe())
        .isEqualTo("commit " + first.hash() + " of 2026-03-04");
  }

  @Test
  void a_copy_does_not_take_the_commit_of_the_repository_around_it() throws Exception {
    run("mkdir copy && cp -R .mvn copy");

    assertThat(commitOf("copy").describe()).isEqualTo("commit unknown");
  }

  @Test
  void without_git_the_script_succeeds_and_prints_nothing() throws Exception {
    run("mkdir bin && ln -s $(command -v dirname) bin");

    assertThat(run("PATH=bin /bin/sh .mvn/commit.sh")).isEmpty();
  }

  private SourceCommit commitOf(String tree) throws Exception {
    return SourceCommit.parse(run("sh '" + tree + "/.mvn/commit.sh'"));
  }

  private String run(String script) throws Exception {
    var builder = new ProcessBuilder("sh", "-c", script).directory(repository.toFile());
    builder.environment().keySet().retainAll(List.of("PATH"));
    Process shell = builder.redirectErrorStream(true).start();
    var output = new String(shell.getInputStream().readAllBytes(), UTF_8);
    assertThat(shell.waitFor()).as(output).isZero();
    return output;
  }
}
