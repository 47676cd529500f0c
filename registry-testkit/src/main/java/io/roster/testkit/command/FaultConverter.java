package io.roster.testkit.command;

import io.roster.testkit.drill.workers.WorkerFault;
import java.util.Arrays;
import java.util.stream.Collectors;
import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

/** Reads a fault of nodes that run workers, such as {@code drain-kill}. */
final class FaultConverter implements ITypeConverter<WorkerFault> {

  @Override
  public WorkerFault convert(String text) {
    return Arrays.stream(WorkerFault.values())
        .filter(fault -> fault.toString().equals(text))
        .findFirst()
        .orElseThrow(
            () ->
                new TypeConversionException(
                    "expected one of %s, got: %s"
                        .formatted(
                            Arrays.stream(WorkerFault.values())
                                .map(WorkerFault::toString)
                                .collect(Collectors.joining(", ")),
                            text)));
  }
}
