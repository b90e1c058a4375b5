package mall.orders;

import mall.common.Catalog;
import org.apache.dubbo.config.annotation.DubboReference;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.stereotype.Service;

/** Asks the stock service for prices by Dubbo, and caches them through Redisson. */
@Service
class Prices {
    /** ZooKeeper has the providers of all regions, so the fastest is preferred. This service may start before any of them. */
    @DubboReference(loadbalance = "shortestresponse", check = false, timeout = 3000)
    private Catalog catalog;

    /** Returns null for an unknown item. */
    @Cacheable(cacheNames = "prices", unless = "#result == null")
    Long of(String item) {
        return catalog.priceOf(item);
    }
}
