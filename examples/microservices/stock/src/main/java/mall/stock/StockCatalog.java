package mall.stock;

import mall.common.Catalog;
import org.apache.dubbo.config.annotation.DubboService;
import org.springframework.jdbc.core.simple.JdbcClient;

@DubboService
public class StockCatalog implements Catalog {
    private final JdbcClient sql;

    StockCatalog(JdbcClient sql) {
        this.sql = sql;
    }

    @Override
    public Long priceOf(String item) {
        return sql.sql("SELECT cents FROM items WHERE name = ?")
                .param(item)
                .query(Long.class)
                .optional()
                .orElse(null);
    }
}
