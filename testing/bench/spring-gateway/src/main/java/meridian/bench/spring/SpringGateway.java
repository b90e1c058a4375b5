package meridian.bench.spring;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.EnableAutoConfiguration;
import org.springframework.context.annotation.Configuration;

/** A Spring Cloud Gateway as it comes. Its routes are in the file that the command line names. */
@Configuration(proxyBeanMethods = false)
@EnableAutoConfiguration
public class SpringGateway {
    public static void main(String[] arguments) {
        SpringApplication.run(SpringGateway.class, arguments);
    }
}
