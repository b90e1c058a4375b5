package mall.orders;

import org.slf4j.Logger;
import org.slf4j.LoggerFactory;
import org.springframework.cloud.client.circuitbreaker.CircuitBreaker;
import org.springframework.cloud.client.circuitbreaker.CircuitBreakerFactory;
import org.springframework.stereotype.Service;
import org.springframework.web.client.RestClient;

/** Asks the payment service about customers by HTTP, behind a circuit breaker. */
@Service
class Accounts {
    private static final Logger LOG = LoggerFactory.getLogger(Accounts.class);

    private final RestClient payments;
    private final CircuitBreaker breaker;

    Accounts(RestClient.Builder client, CircuitBreakerFactory<?, ?> breakers) {
        this.payments = client.baseUrl("http://mall-payments").build();
        this.breaker = breakers.create("payments");
    }

    /** While the payment service is down, all customers may order. The saga cancels the orders of unknown ones later. */
    boolean mayOrder(String customer) {
        return breaker.run(
                () -> payments.get().uri("/accounts/{customer}/exists", customer).retrieve().body(Boolean.class),
                failure -> {
                    LOG.warn("Accepting an order of {} without a check: {}", customer, failure.toString());
                    return true;
                });
    }
}
