package meridian.junit;

import java.lang.annotation.ElementType;
import java.lang.annotation.Inherited;
import java.lang.annotation.Retention;
import java.lang.annotation.RetentionPolicy;
import java.lang.annotation.Target;
import org.junit.jupiter.api.extension.ExtendWith;

/**
 * Runs a test class against a node that all such classes share. Spring Boot and the AWS SDK find it through system properties, and a
 * test can take the {@link MeridianNode} as a parameter.
 */
@Target(ElementType.TYPE)
@Retention(RetentionPolicy.RUNTIME)
@Inherited
@ExtendWith(MeridianExtension.class)
public @interface MeridianTest {
    /** The options of {@code meridian dev}. They must be the same for all classes, since Spring reuses its contexts. */
    String[] options() default {};

    /** Whether {@link MeridianNode#reset} is called before each test. */
    boolean reset() default false;
}
