package meridian.cache;

import static org.assertj.core.api.Assertions.assertThat;

import io.netty.channel.DefaultEventLoop;
import io.netty.channel.EventLoop;
import java.util.Collections;
import java.util.List;
import java.util.Optional;
import java.util.concurrent.TimeUnit;
import java.util.function.Consumer;
import java.util.stream.Stream;
import meridian.access.Caller;
import meridian.base.Machine;
import meridian.cache.cluster.CacheCluster;
import meridian.cache.cluster.CacheThreads;
import meridian.cache.cluster.ClientMemory;
import meridian.cache.command.Commands;
import meridian.cache.engine.AccessRules;
import meridian.cache.engine.Cache;
import meridian.cache.engine.Client;
import meridian.cache.engine.Command;
import meridian.cache.engine.Eviction;
import meridian.cache.engine.Settings;
import org.junit.jupiter.api.Test;

class StartingNodeTest {
    /** Those of a node that has just started. They become known while a client waits. */
    private static final class UnknownUsers implements AccessRules {
        private int checks;

        @Override
        public boolean isReady() {
            return ++checks > 1;
        }

        @Override
        public Optional<String> refusal(Client client, Command command, byte[][] args) {
            return Optional.empty();
        }

        @Override
        public boolean isUnauthenticated(Caller caller, boolean local) {
            return checks <= 1;
        }

        @Override
        public void login(
                Client client, String user, String secret, Consumer<Caller> accepted, Consumer<String> failed) {
            failed.accept(WRONG_PASSWORD);
        }
    }

    @Test
    void a_client_waits_until_the_users_are_known() {
        EventLoop loop = new DefaultEventLoop();
        CacheCluster.Around around =
                new CacheCluster.Around(Commands.table(), new UnknownUsers(), 1 << 20, new ClientMemory(1 << 20));
        List<Cache> shards = Stream.generate(() -> new Cache(
                        around.commands(),
                        new Settings(1 << 20, Eviction.NOEVICTION),
                        around.rules(),
                        Machine.clock(),
                        Machine.randomness()))
                .limit(2)
                .toList();
        // More arguments than an unauthenticated client may send.
        List<String> command = Collections.nCopies(20, "exists");
        try {
            assertThat(new LocalClient(CacheCluster.alone(new CacheThreads(List.of(loop)), around, shards), loop)
                            .execute(Caller.ANONYMOUS, List.of(command)))
                    .containsExactly(":0");
        } finally {
            loop.shutdownGracefully(0, 1, TimeUnit.SECONDS);
        }
    }
}
