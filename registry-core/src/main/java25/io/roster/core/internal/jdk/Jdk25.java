package io.roster.core.internal.jdk;

import java.lang.classfile.ClassFile;
import java.lang.classfile.CodeElement;
import java.lang.classfile.Instruction;
import java.lang.classfile.instruction.FieldInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.classfile.instruction.LoadInstruction;
import java.lang.classfile.instruction.ReturnInstruction;
import java.lang.management.ManagementFactory;
import java.util.Optional;
import jdk.management.VirtualThreadSchedulerMXBean;

/** The only code of a client that is compiled for Java 25. */
final class Jdk25 implements Jdk {

  @Override
  public <T> Scoped<T> scoped(T unbound) {
    return new Binding<>(ScopedValue.<T>newInstance(), unbound);
  }

  @Override
  public Optional<Scheduler> scheduler() {
    return Optional.of(
        new Managed(ManagementFactory.getPlatformMXBean(VirtualThreadSchedulerMXBean.class)));
  }

  @Override
  public boolean onlyAssigns(byte[] classFile, String descriptor) {
    return ClassFile.of().parse(classFile).methods().stream()
        .filter(method -> method.methodName().equalsString("<init>"))
        .filter(method -> method.methodType().equalsString(descriptor))
        .flatMap(method -> method.code().orElseThrow().elementStream())
        .allMatch(Jdk25::isAssignment);
  }

  private static boolean isAssignment(CodeElement element) {
    return switch (element) {
      case LoadInstruction _, FieldInstruction _, ReturnInstruction _ -> true;
      case InvokeInstruction call -> call.owner().asInternalName().equals("java/lang/Record");
      default -> !(element instanceof Instruction);
    };
  }

  /** A record, because the JIT compiler treats the fields of a constant record as constants. */
  private record Binding<T>(ScopedValue<T> key, T unbound) implements Scoped<T> {

    @Override
    public T get() {
      return key.orElse(unbound);
    }

    @Override
    public void runWith(T value, Runnable code) {
      ScopedValue.where(key, value).run(code);
    }
  }

  private record Managed(VirtualThreadSchedulerMXBean bean) implements Scheduler {

    @Override
    public int parallelism() {
      return bean.getParallelism();
    }

    @Override
    public void setParallelism(int carriers) {
      bean.setParallelism(carriers);
    }

    @Override
    public boolean hasFreeCarrier() {
      int mounted = bean.getMountedVirtualThreadCount();
      return mounted >= 0
          && mounted < bean.getParallelism()
          && bean.getQueuedVirtualThreadCount() == 0;
    }
  }
}
