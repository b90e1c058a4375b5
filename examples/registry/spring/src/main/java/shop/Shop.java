package shop;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.core.env.Environment;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.RestController;

/** Shows a setting from the registry's keys, and how many of its own instances are healthy. */
@SpringBootApplication
@RestController
public class Shop {
    private final DiscoveryClient discovery;
    private final Environment settings;

    Shop(DiscoveryClient discovery, Environment settings) {
        this.discovery = discovery;
        this.settings = settings;
    }

    @GetMapping("/")
    String greet() {
        return settings.getProperty("greeting") + " from " + discovery.getInstances("shop").size() + " instances";
    }

    public static void main(String[] arguments) {
        SpringApplication.run(Shop.class, arguments);
    }
}
