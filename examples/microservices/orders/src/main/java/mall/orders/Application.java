package mall.orders;

import org.apache.dubbo.config.spring.context.annotation.EnableDubbo;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;
import org.springframework.boot.restclient.autoconfigure.RestClientBuilderConfigurer;
import org.springframework.cache.annotation.EnableCaching;
import org.springframework.cloud.client.loadbalancer.LoadBalanced;
import org.springframework.context.annotation.Bean;
import org.springframework.web.client.RestClient;

@SpringBootApplication(scanBasePackages = "mall")
@EnableCaching
@EnableDubbo
public class Application {
    static void main(String[] arguments) {
        SpringApplication.run(Application.class, arguments);
    }

    /** Its clients look up the host of a URL in Consul. */
    @Bean
    @LoadBalanced
    RestClient.Builder discoveringClient(RestClientBuilderConfigurer configurer) {
        return configurer.configure(RestClient.builder());
    }
}
