package meridian.bench.spring;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Configuration;

/** An unmodified Spring Cloud Gateway. Its routes are in the file named on the command line. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
public class SpringGateway {
    public static void main(String[] arguments) {
        SpringApplication.run(SpringGateway.class, arguments);
    }
}
