package mall.common;

import org.springframework.jdbc.core.simple.JdbcClient;
import org.springframework.stereotype.Component;

/**
 * Makes a consumer idempotent. It records an event in the transaction that has the event's effect, so both commit or neither. A real
 * service would delete the rows that are older than the topic's retention.
 */
@Component
public class Inbox {
    private final JdbcClient sql;

    Inbox(JdbcClient sql) {
        this.sql = sql;
    }

    public boolean isNew(OrderEvent event) {
        int inserted = sql.sql("INSERT INTO inbox VALUES (?, ?) ON CONFLICT DO NOTHING")
                .params(event.order(), event.step().name())
                .update();
        return inserted == 1;
    }
}
