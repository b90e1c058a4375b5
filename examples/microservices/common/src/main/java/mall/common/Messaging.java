package mall.common;

import org.springframework.context.annotation.Bean;
import org.springframework.context.annotation.Configuration;
import org.springframework.kafka.listener.DefaultErrorHandler;
import org.springframework.scheduling.annotation.EnableAsync;
import org.springframework.scheduling.annotation.EnableScheduling;
import org.springframework.util.backoff.FixedBackOff;

/** What each service needs to take part in the saga. */
@Configuration
@EnableAsync
@EnableScheduling
class Messaging {
    /** By default Spring skips an event after ten failures, which a failover of the database causes within seconds. */
    @Bean
    DefaultErrorHandler retryUntilDone() {
        return new DefaultErrorHandler(new FixedBackOff(1000, FixedBackOff.UNLIMITED_ATTEMPTS));
    }
}
