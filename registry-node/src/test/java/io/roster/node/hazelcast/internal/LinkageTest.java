package io.roster.node.hazelcast.internal;

import static org.assertj.core.api.Assertions.assertThat;

import com.hazelcast.instance.BuildInfoProvider;
import io.roster.node.RosterNode;
import io.roster.node.hazelcast.port.MemberPort;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.io.InputStream;
import java.io.UncheckedIOException;
import java.lang.classfile.ClassBuilder;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassTransform;
import java.lang.classfile.MethodModel;
import java.lang.constant.ConstantDescs;
import java.util.List;
import java.util.function.UnaryOperator;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.Test;

class LinkageTest {

  private static final ClassLoader LOADER = LinkageTest.class.getClassLoader();

  @Test
  void the_version_of_the_build_is_the_tested_one_and_lacks_nothing() {
    assertThat(BuildInfoProvider.getBuildInfo().getVersion()).isEqualTo(HazelcastVersion.TESTED);
    assertThat(Linkage.missing(RosterNode.class, LOADER)).isEmpty();
    assertThat(MemberPort.missingInternals()).isEmpty();
  }

  @Test
  void a_missing_class_is_found() {
    assertThat(missing("FetchMembersViewOp", _ -> new byte[0]))
        .containsExactly("com.hazelcast.internal.cluster.impl.operations.FetchMembersViewOp");
  }

  @Test
  void a_missing_method_is_found() {
    assertThat(missing("ClusterServiceImpl", without("suspectMember")))
        .containsExactly("ClusterServiceImpl.suspectMember");
  }

  @Test
  void a_method_that_is_only_overridden_is_found() {
    assertThat(missing("DefaultNodeExtension|NodeExtension", without("getSocketInterceptor")))
        .containsExactly("the method that MemberContext$Extension.getSocketInterceptor overrides");
  }

  @Test
  void a_new_abstract_method_is_found() {
    var added =
        ClassTransform.endHandler(
            (ClassBuilder type) ->
                type.withMethod(
                    "refresh",
                    ConstantDescs.MTD_void,
                    ClassFile.ACC_PUBLIC | ClassFile.ACC_ABSTRACT,
                    _ -> {}));

    assertThat(missing("DiscoveryService", transformed(added)))
        .containsExactly("an implementation of DiscoveryService.refresh");
  }

  @Test
  void the_refusal_is_one_line_with_the_remedy() {
    assertThat(HazelcastVersion.refusal("6.0.0", List.of("A.a", "B.b", "C.c", "D.d", "E.e")))
        .isEqualTo(
            "expected a Hazelcast with the internals of 5.7.0, got: 6.0.0, which lacks A.a, B.b,"
                + " C.c and 2 more. Set the property <hazelcast.version>5.7.0</hazelcast.version>");
  }

  private static UnaryOperator<byte[]> without(String name) {
    return transformed(
        ClassTransform.dropping(
            part -> part instanceof MethodModel method && method.methodName().equalsString(name)));
  }

  private static UnaryOperator<byte[]> transformed(ClassTransform change) {
    return bytes -> ClassFile.of().transformClass(ClassFile.of().parse(bytes), change);
  }

  /** Changes the classes of Hazelcast with these simple names. An empty result removes one. */
  private static List<String> missing(String names, UnaryOperator<byte[]> change) {
    return Linkage.missing(
        RosterNode.class,
        new ClassLoader(LOADER) {
          @Override
          public @Nullable InputStream getResourceAsStream(String file) {
            if (!file.matches("com/hazelcast/.*/(" + names + ")\\.class")) {
              return super.getResourceAsStream(file);
            }
            try (var in = super.getResourceAsStream(file)) {
              byte[] bytes = change.apply(in.readAllBytes());
              return bytes.length == 0 ? null : new ByteArrayInputStream(bytes);
            } catch (IOException e) {
              throw new UncheckedIOException(e);
            }
          }
        });
  }
}
