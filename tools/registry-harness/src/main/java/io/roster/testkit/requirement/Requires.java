package io.roster.testkit.requirement;

import java.lang.annotation.Documented;
import java.lang.annotation.ElementType;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Marks a test that needs something that not every machine has.
 *
 * <p>If a requirement is missing, the test is skipped, and the reason is printed both then and at
 * the end of the build. The test fails instead if the environment variable {@code ROSTER_REQUIRE}
 * (for example {@code netns,docker}) lists that requirement.
 *
 * <p>A JUnit assumption would skip it silently, and a misconfigured CI machine would pass without
 * testing anything.
 */
@Documented
@Target({ElementType.TYPE, ElementType.METHOD})
@Retention(RetentionPolicy.RUNTIME)
@ExtendWith(RequiresCondition.class)
public @interface Requires {

  Requirement[] value();
}
