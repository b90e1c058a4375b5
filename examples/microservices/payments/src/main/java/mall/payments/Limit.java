package mall.payments;

import org.springframework.beans.factory.annotation.Value;
import org.springframework.cloud.context.config.annotation.RefreshScope;
import org.springframework.stereotype.Component;

/** The largest payment. Spring creates this bean again when its configuration changes in Consul. */
@Component
@RefreshScope
class Limit {
    private final long maxCents;

    Limit(@Value("${payments.max-cents}") long maxCents) {
        this.maxCents = maxCents;
    }

    boolean allows(long cents) {
        return cents <= maxCents;
    }
}
