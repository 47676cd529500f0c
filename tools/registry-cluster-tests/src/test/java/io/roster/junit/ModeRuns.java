package io.roster.junit;

import static java.util.Objects.requireNonNull;

import java.util.List;
import java.util.stream.Stream;
import org.jspecify.annotations.Nullable;
import org.junit.jupiter.api.extension.Extension;
import org.junit.jupiter.api.extension.ExtensionContext;
import org.junit.jupiter.api.extension.ParameterContext;
import org.junit.jupiter.api.extension.ParameterResolver;
import org.junit.jupiter.api.extension.TestTemplateInvocationContext;
import org.junit.jupiter.api.extension.TestTemplateInvocationContextProvider;
import org.junit.platform.commons.support.conversion.ConversionSupport;

/**
 * Generates the runs of a {@link ModeTest}. JUnit's {@code @ParameterizedClass} cannot replace it,
 * because a method can leave one of its runs only by being skipped, which fails CI.
 */
final class ModeRuns implements TestTemplateInvocationContextProvider {

  @Override
  public boolean supportsTestTemplate(ExtensionContext context) {
    return true;
  }

  @Override
  public Stream<TestTemplateInvocationContext> provideTestTemplateInvocationContexts(
      ExtensionContext context) {
    ModeTest test = requireNonNull(context.getRequiredTestMethod().getAnnotation(ModeTest.class));
    return runsOf(test).map(TestTemplateInvocationContext.class::cast);
  }

  static Stream<Run> runsOf(ModeTest test) {
    List<List<String>> cases =
        test.cases().length == 0
            ? List.of(List.of())
            : Stream.of(test.cases()).map(it -> List.of(it.split(", *", -1))).toList();
    return Stream.of(Mode.values())
        .filter(
            it ->
                (it == Mode.DEFAULT ? test.onlyWithVoters() : test.onlyWithoutVoters()).length == 0)
        .flatMap(mode -> cases.stream().map(arguments -> new Run(mode, arguments)));
  }

  record Run(Mode mode, List<String> arguments)
      implements TestTemplateInvocationContext, ParameterResolver {

    @Override
    public String getDisplayName(int index) {
      return arguments.isEmpty() ? mode.toString() : mode + " " + arguments;
    }

    @Override
    public List<Extension> getAdditionalExtensions() {
      return List.of(this);
    }

    @Override
    public boolean supportsParameter(ParameterContext parameter, ExtensionContext context) {
      return parameter.getParameter().getType() == Mode.class
          || (parameter.getDeclaringExecutable().isAnnotationPresent(ModeTest.class)
              && parameter.getIndex() < arguments.size());
    }

    @Override
    public @Nullable Object resolveParameter(ParameterContext parameter, ExtensionContext context) {
      Class<?> type = parameter.getParameter().getType();
      return type == Mode.class
          ? mode
          : ConversionSupport.convert(arguments.get(parameter.getIndex()), type, null);
    }
  }
}
