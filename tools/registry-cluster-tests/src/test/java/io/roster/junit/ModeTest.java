package io.roster.junit;

import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.TestTemplate;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * A test of the registry's contract, which runs once in each {@link Mode}. The test, its
 * constructor and its {@code @BeforeEach} methods can take the mode as a parameter.
 *
 * <p>A test can leave out a mode only by naming the {@link Difference} that explains why. That run
 * is never generated, so it is not reported as skipped.
 */
@Retention(RetentionPolicy.RUNTIME)
@Target(ElementType.METHOD)
@TestTemplate
@ExtendWith(ModeRuns.class)
public @interface ModeTest {

  /** Repeats the test for each case: its first parameters, separated by commas. */
  String[] cases() default {};

  /** Leaves out {@link Mode#DEFAULT}. */
  Difference[] onlyWithVoters() default {};

  /** Leaves out both modes with voters. */
  Difference[] onlyWithoutVoters() default {};
}
