package meridian.cache;

import static meridian.testkit.Await.await;
import static org.assertj.core.api.Assertions.assertThat;

import io.lettuce.core.KeyValue;
import io.lettuce.core.RedisClient;
import io.lettuce.core.TrackingArgs;
import io.lettuce.core.TransactionResult;
import io.lettuce.core.api.StatefulRedisConnection;
import io.lettuce.core.api.sync.RedisCommands;
import io.lettuce.core.codec.StringCodec;
import io.lettuce.core.pubsub.RedisPubSubAdapter;
import io.lettuce.core.pubsub.StatefulRedisPubSubConnection;
import java.time.Duration;
import java.util.List;
import java.util.Map;
import java.util.concurrent.BlockingQueue;
import java.util.concurrent.LinkedBlockingQueue;
import java.util.concurrent.TimeUnit;
import meridian.cache.engine.Eviction;
import org.junit.jupiter.api.AfterEach;
import org.junit.jupiter.api.BeforeEach;
import org.junit.jupiter.api.Tag;
import org.junit.jupiter.api.Test;
import org.junit.jupiter.api.Timeout;
import org.redisson.Redisson;
import org.redisson.api.RLock;
import org.redisson.api.RMapCache;
import org.redisson.api.RRateLimiter;
import org.redisson.api.RSemaphore;
import org.redisson.api.RSetMultimapCache;
import org.redisson.api.RateType;
import org.redisson.api.RedissonClient;
import org.redisson.config.Config;
import org.springframework.data.redis.connection.lettuce.LettuceConnectionFactory;
import org.springframework.data.redis.core.StringRedisTemplate;

/** Popular client libraries with their default settings. */
@Tag("conformance")
@Timeout(60)
class ClientsTest {
    @SuppressWarnings("NullAway.Init") // Set by a JUnit callback.
    private CacheServer server;

    @BeforeEach
    void start() {
        server = Caches.start(64 << 20, Eviction.ALLKEYS_LFU, 1);
    }

    @AfterEach
    void stop() {
        server.close();
    }

    private String url() {
        return "redis://127.0.0.1:" + server.address().port();
    }

    @Test
    void lettuce() throws Exception {
        try (RedisClient client = RedisClient.create(url());
                StatefulRedisConnection<String, String> connection = client.connect();
                StatefulRedisPubSubConnection<String, String> listening = client.connectPubSub()) {
            RedisCommands<String, String> redis = connection.sync();
            redis.set("a", "1");
            assertThat(redis.incr("a")).isEqualTo(2);
            redis.multi();
            redis.hset("h", Map.of("x", "1"));
            redis.hgetall("h");
            TransactionResult result = redis.exec();
            assertThat(result.<Map<String, String>>get(1)).containsEntry("x", "1");

            BlockingQueue<String> received = new LinkedBlockingQueue<>();
            listening.addListener(new RedisPubSubAdapter<>() {
                @Override
                public void message(String channel, String message) {
                    received.add(message);
                }
            });
            listening.sync().subscribe("news");
            redis.publish("news", "hello");
            assertThat(received.poll(10, TimeUnit.SECONDS)).isEqualTo("hello");

            var later = client.connect().async().blpop(10, "list");
            redis.rpush("list", "first");
            KeyValue<String, String> popped = later.get(10, TimeUnit.SECONDS);
            assertThat(popped.getValue()).isEqualTo("first");
        }
    }

    /** A caching client is notified when another client changes the key. */
    @Test
    void lettuce_client_side_caching() throws Exception {
        try (RedisClient client = RedisClient.create(url());
                StatefulRedisConnection<String, String> connection = client.connect();
                StatefulRedisConnection<String, String> other = client.connect()) {
            BlockingQueue<String> reported = new LinkedBlockingQueue<>();
            connection.addListener(message ->
                    reported.add(message.getContent(StringCodec.UTF8::decodeKey).toString()));
            connection.sync().clientTracking(TrackingArgs.Builder.enabled());
            other.sync().set("k", "old");
            connection.sync().get("k");
            other.sync().set("k", "new");
            assertThat(reported.poll(10, TimeUnit.SECONDS)).contains("invalidate", "k");
        }
    }

    @Test
    void jedis() {
        try (redis.clients.jedis.RedisClient client = redis.clients.jedis.RedisClient.builder()
                .hostAndPort("127.0.0.1", server.address().port())
                .build()) {
            client.set("a", "1");
            assertThat(client.get("a")).isEqualTo("1");
            client.zadd("z", Map.of("x", 1.5, "y", 2.5));
            assertThat(client.zrangeWithScores("z", 0, -1).getLast().getScore()).isEqualTo(2.5);
            assertThat(client.eval("return redis.call('get', KEYS[1])", 1, "a")).isEqualTo("1");
        }
    }

    /** All of these are scripts. */
    @Test
    void redisson() throws Exception {
        Config config = new Config();
        config.setMinCleanUpDelay(1).useSingleServer().setAddress(url());
        RedissonClient client = Redisson.create(config);
        try {
            RLock lock = client.getLock("lock");
            assertThat(lock.tryLock(1, 10, TimeUnit.SECONDS)).isTrue();
            assertThat(lock.isHeldByCurrentThread()).isTrue();
            lock.unlock();
            assertThat(lock.isLocked()).isFalse();

            RMapCache<String, String> map = client.getMapCache("map");
            map.put("a", "1", 1, TimeUnit.MINUTES);
            assertThat(map.get("a")).isEqualTo("1");

            RMapCache<String, String> expiring = client.getMapCache("expiring");
            expiring.put("a", "1", 1, TimeUnit.MILLISECONDS);
            await(0, expiring::size);

            RSetMultimapCache<String, String> multimap = client.getSetMultimapCache("multimap");
            multimap.putAll("k", List.of("a", "b"));
            assertThat(multimap.fastRemove("k")).isOne();
            assertThat(multimap.size()).isZero();

            RSemaphore semaphore = client.getSemaphore("semaphore");
            assertThat(semaphore.trySetPermits(2)).isTrue();
            assertThat(semaphore.tryAcquire(2)).isTrue();
            assertThat(semaphore.tryAcquire()).isFalse();

            RRateLimiter limiter = client.getRateLimiter("limiter");
            limiter.trySetRate(RateType.OVERALL, 1, Duration.ofMinutes(1));
            assertThat(limiter.tryAcquire()).isTrue();
            assertThat(limiter.tryAcquire()).isFalse();
        } finally {
            client.shutdown();
        }
    }

    @Test
    void spring_data() {
        LettuceConnectionFactory factory =
                new LettuceConnectionFactory("127.0.0.1", server.address().port());
        factory.start();
        try {
            StringRedisTemplate template = new StringRedisTemplate(factory);
            template.opsForValue().set("a", "1", Duration.ofMinutes(1));
            assertThat(template.getExpire("a")).isBetween(55L, 60L);
            template.opsForHash().put("h", "x", "1");
            assertThat(template.opsForHash().entries("h")).hasSize(1);
            assertThat(template.opsForList().rightPushAll("l", "1", "2")).isEqualTo(2);
        } finally {
            factory.destroy();
        }
    }
}
