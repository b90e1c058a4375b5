package mall.stock;

import org.apache.dubbo.config.spring.context.annotation.EnableDubbo;
import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

@SpringBootApplication(scanBasePackages = "mall")
@EnableDubbo
public class Application {
    static void main(String[] arguments) {
        SpringApplication.run(Application.class, arguments);
    }
}
