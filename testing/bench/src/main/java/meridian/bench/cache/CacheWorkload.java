package meridian.bench.cache;

import java.io.IOException;
import java.net.InetSocketAddress;
import java.net.StandardSocketOptions;
import java.nio.ByteBuffer;
import java.nio.channels.SelectionKey;
import java.nio.channels.Selector;
import java.nio.channels.SocketChannel;
import java.util.ArrayDeque;
import java.util.Deque;
import java.util.List;
import java.util.SplittableRandom;
import java.util.concurrent.TimeUnit;
import java.util.concurrent.locks.LockSupport;
import java.util.function.Consumer;
import meridian.base.Address;
import meridian.base.Ticker;
import meridian.bench.BenchFailure;
import meridian.bench.LocalTraffic;
import meridian.bench.Traffic;
import meridian.bench.Workload;
import meridian.bench.report.Measure;

/**
 * Clients that read or write keys of the same length.
 *
 * @param pipeline the commands per batch
 * @param rate requests per second, whose latency counts from their scheduled time; 0 for a closed loop
 */
record CacheWorkload(Measure measure, RedisProtocol protocol, int keys, Request request, int pipeline, int rate)
        implements Workload {

    private static final int CLIENTS = 50;
    private static final int BUFFER = 64 << 10;

    @Override
    public Traffic begin(List<Address> endpoints, Ticker ticker) {
        return new Load(protocol.cache(endpoints), this, ticker).start();
    }

    private static final class Load extends LocalTraffic {
        private final CacheWorkload workload;
        private final Address cache;
        private final Deque<Client> idle = new ArrayDeque<>();
        private final SplittableRandom scores = new SplittableRandom(now());
        private long due;

        Load(Address cache, CacheWorkload workload, Ticker ticker) {
            super("bench-cache", ticker);
            this.cache = cache;
            this.workload = workload;
        }

        private static final class Client {
            private final SocketChannel channel;
            private int key;
            private int missing;
            private long sent;

            Client(SocketChannel channel, int key) {
                this.channel = channel;
                this.key = key;
            }
        }

        @Override
        protected void go() {
            try (Selector selector = Selector.open()) {
                for (int i = 0; i < CLIENTS; i++) {
                    SocketChannel channel = SocketChannel.open(new InetSocketAddress(cache.host(), cache.port()));
                    channel.setOption(StandardSocketOptions.TCP_NODELAY, true);
                    channel.configureBlocking(false);
                    Client client = new Client(channel, i * (workload.keys / CLIENTS));
                    channel.register(selector, SelectionKey.OP_READ, client);
                    idle.add(client);
                }
                ByteBuffer replies = ByteBuffer.allocateDirect(BUFFER);
                Consumer<SelectionKey> receive = ready -> receive((Client) ready.attachment(), replies);
                due = now();
                while (isWanted()) {
                    sendDue();
                    if (workload.rate == 0) {
                        selector.select(receive, 100);
                    } else if (selector.selectNow(receive) == 0) {
                        // A selector cannot wait for less than a millisecond.
                        LockSupport.parkNanos(1);
                    }
                }
                for (SelectionKey each : selector.keys()) {
                    each.channel().close();
                }
            } catch (IOException e) {
                throw new BenchFailure("The cache cannot be reached: " + e.getMessage(), e);
            }
        }

        private void sendDue() throws IOException {
            while (!idle.isEmpty() && due <= now()) {
                send(idle.remove(), workload.rate == 0 ? now() : due);
                due += workload.rate == 0 ? 0 : TimeUnit.SECONDS.toNanos(1) / workload.rate;
            }
        }

        private void send(Client client, long begin) throws IOException {
            ByteBuffer request = ByteBuffer.allocate(workload.pipeline * workload.request.length());
            for (int i = 0; i < workload.pipeline; i++) {
                // A large stride that eventually visits every key.
                client.key = (client.key + 7919) % workload.keys;
                request.put(workload.request.encode(client.key, scores.nextInt(Integer.MAX_VALUE)));
            }
            request.flip();
            client.missing = workload.pipeline * workload.request.replyLength();
            client.sent = begin;
            while (request.hasRemaining()) {
                client.channel.write(request);
            }
        }

        private void receive(Client client, ByteBuffer replies) {
            try {
                replies.clear();
                int length = client.channel.read(replies);
                if (length < 0) {
                    throw new BenchFailure("The cache closed a connection.");
                }
                client.missing -= length;
                if (client.missing == 0) {
                    ended(client.sent, workload.pipeline);
                    idle.add(client);
                    sendDue();
                } else if (client.missing < 0) {
                    throw new BenchFailure("The cache sent more replies than there were commands.");
                }
            } catch (IOException e) {
                throw new BenchFailure("The cache closed a connection: " + e.getMessage(), e);
            }
        }
    }
}
