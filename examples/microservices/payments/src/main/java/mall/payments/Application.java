package mall.payments;

import org.springframework.boot.SpringApplication;
import org.springframework.boot.autoconfigure.SpringBootApplication;

@SpringBootApplication(scanBasePackages = "mall")
public class Application {
    static void main(String[] arguments) {
        SpringApplication.run(Application.class, arguments);
    }
}
