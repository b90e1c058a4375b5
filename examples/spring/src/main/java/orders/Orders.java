package orders;

import io.awspring.cloud.s3.S3Template;
import java.io.ByteArrayInputStream;
import java.io.IOException;
import java.nio.charset.StandardCharsets;
import org.springframework.cache.annotation.CacheEvict;
import org.springframework.cache.annotation.Cacheable;
import org.springframework.cloud.client.discovery.DiscoveryClient;
import org.springframework.core.env.Environment;
import org.springframework.kafka.annotation.KafkaListener;
import org.springframework.kafka.core.KafkaTemplate;
import org.springframework.web.bind.annotation.GetMapping;
import org.springframework.web.bind.annotation.PathVariable;
import org.springframework.web.bind.annotation.PostMapping;
import org.springframework.web.bind.annotation.RestController;

/** An order is stored in PostgreSQL and sent to a topic, whose consumer writes an invoice to a bucket. Redis caches the count. */
@RestController
public class Orders {
    private final Purchases purchases;
    private final KafkaTemplate<String, String> kafka;
    private final S3Template s3;
    private final DiscoveryClient discovery;
    private final Environment settings;

    Orders(Purchases purchases, KafkaTemplate<String, String> kafka, S3Template s3, DiscoveryClient discovery, Environment settings) {
        this.purchases = purchases;
        this.kafka = kafka;
        this.s3 = s3;
        this.discovery = discovery;
        this.settings = settings;
    }

    @PostMapping("/orders/{item}")
    @CacheEvict(cacheNames = "orders", allEntries = true)
    public void order(@PathVariable String item) {
        purchases.save(new Purchase(item));
        kafka.send("purchases", item).join();
    }

    @GetMapping("/orders")
    @Cacheable(cacheNames = "orders", key = "'count'")
    public long count() {
        return purchases.count();
    }

    @KafkaListener(topics = "purchases", groupId = "orders-invoices")
    public void writeInvoice(String item) {
        s3.upload("receipts", item, new ByteArrayInputStream(("1 " + item).getBytes(StandardCharsets.UTF_8)));
    }

    @GetMapping("/invoices/{item}")
    public String invoice(@PathVariable String item) throws IOException {
        return s3.objectExists("receipts", item) ? s3.download("receipts", item).getContentAsString(StandardCharsets.UTF_8) : "";
    }

    /** The greeting is the key {@code config/orders/greeting} in the Consul datacenter of its region. */
    @GetMapping("/")
    public String greet() {
        return settings.getProperty("greeting", "hello") + " from " + discovery.getInstances("orders").size();
    }
}
