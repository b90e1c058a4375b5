package meridian.cache.cluster;

import io.netty.buffer.ByteBuf;
import io.netty.buffer.Unpooled;
import java.nio.charset.StandardCharsets;
import java.util.ArrayList;
import java.util.Arrays;
import java.util.Collection;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.concurrent.ConcurrentHashMap;
import java.util.concurrent.Future;
import java.util.function.UnaryOperator;
import meridian.access.Caller;
import org.jspecify.annotations.Nullable;

/**
 * Gives each connection to the shared cache, or to the private cache of its user. The user is the one that the first command
 * logs in, or that the client's certificate names.
 *
 * <p>Nothing is verified here. The selected cache gets all commands, the first one too, and checks the login itself.
 */
public final class CacheSelector {
    /** A longer first command is no login. */
    private static final int LOGIN_BYTES_MAX = 4 << 10;

    private static final long POLL_AGAIN_MILLIS = 50;

    private final CacheCluster shared;
    private final UnaryOperator<String> userOfToken;
    private final Set<Selection> selections = ConcurrentHashMap.newKeySet();
    private volatile Map<String, ApplicationCache> byUser = Map.of();

    /** @param userOfToken returns an empty name for an invalid token, and must not block */
    public CacheSelector(CacheCluster shared, UnaryOperator<String> userOfToken) {
        this.shared = shared;
        this.userOfToken = userOfToken;
    }

    /** Sets the private caches, by their users. The connections of those who get or lose one are closed. */
    public void set(Map<String, ApplicationCache> next) {
        byUser = next;
        var _ = closeOutdated();
    }

    /** Returns the tasks that close the connections to a cache that is no longer their user's, or that this node may no longer serve. */
    public List<Future<?>> closeOutdated() {
        List<Future<?>> tasks = new ArrayList<>();
        for (Selection selection : selections) {
            tasks.add(selection.client.later(0, selection::closeIfOutdated));
        }
        return tasks;
    }

    public boolean hasPrivateCache(String user) {
        return byUser.containsKey(user);
    }

    Collection<ApplicationCache> caches() {
        return byUser.values();
    }

    ClientHandler open(Session.Line client, Caller caller) {
        Selection selection = new Selection(client, caller);
        selections.add(selection);
        return selection;
    }

    /** Returns the user that {@code AUTH} or {@code HELLO} would log in, and nothing for another command. */
    static Optional<String> userIn(byte[][] command, UnaryOperator<String> userOfToken) {
        List<String> words = Arrays.stream(command)
                .map(word -> new String(word, StandardCharsets.UTF_8))
                .toList();
        int auth = 0;
        if (!words.isEmpty() && words.getFirst().equalsIgnoreCase("hello")) {
            // HELLO 3 [SETNAME name] AUTH user password
            auth = words.size() > 2 && words.get(2).equalsIgnoreCase("setname") ? 4 : 2;
        }
        if (words.size() < auth + 2 || !words.get(auth).equalsIgnoreCase("auth")) {
            return Optional.empty();
        }
        String first = words.get(auth + 1);
        if (words.size() == auth + 2) {
            return Optional.of(userOfToken.apply(first));
        }
        return Optional.of(first.equals("default") ? userOfToken.apply(words.get(auth + 2)) : first);
    }

    /** One connection. It keeps the input until the cache is known and has a primary, and then passes everything on. */
    private final class Selection implements ClientHandler {
        private final Session.Line client;
        private final Caller caller;
        private final InputBuffer waiting = new InputBuffer();
        private @Nullable String user;
        private @Nullable CacheCluster cache;
        private @Nullable ClientHandler handler;
        private boolean retrying;
        private boolean ended;

        Selection(Session.Line client, Caller caller) {
            this.client = client;
            this.caller = caller;
        }

        @Override
        public void receive(ByteBuf data) {
            if (handler != null) {
                handler.receive(data);
            } else if (ended) {
                data.release();
            } else {
                waiting.add(data);
            }
        }

        @Override
        public void run() {
            if (handler != null) {
                handler.run();
                return;
            }
            if (ended || retrying) {
                return;
            }
            if (user == null) {
                user = client.origin().isLinked() ? Caller.nameOf(caller) : readUser();
            }
            if (user != null) {
                connect(user);
            }
        }

        /** Returns null while the first command is incomplete. */
        private @Nullable String readUser() {
            ByteBuf input = waiting.bytes();
            byte[][] first;
            try {
                first = new RequestDecoder(LOGIN_BYTES_MAX).next(input.duplicate(), true);
            } catch (RequestDecoder.Malformed _) {
                // The cache reports the error, if the command is not merely too long for a login.
                return Caller.nameOf(caller);
            }
            if (first == null) {
                return input.readableBytes() < LOGIN_BYTES_MAX ? null : Caller.nameOf(caller);
            }
            return userIn(first, userOfToken).orElse(Caller.nameOf(caller));
        }

        private void connect(String name) {
            ApplicationCache own = byUser.get(name);
            Optional<String> error = own == null ? Optional.empty() : own.error();
            if (error.isPresent()) {
                client.send(Replies.text("-" + error.get()));
                end();
                client.close();
                return;
            }
            cache = own == null ? shared : own.cluster();
            cache.use();
            boolean mayOpen = own == null || own.isOpen().getAsBoolean();
            ClientHandler opened = mayOpen ? cache.openHere(client, caller).orElse(null) : null;
            client.listen(opened != null);
            if (opened == null) {
                retrying = true;
                client.later(POLL_AGAIN_MILLIS, () -> {
                    retrying = false;
                    run();
                });
                return;
            }
            handler = opened;
            opened.receive(Unpooled.copiedBuffer(waiting.bytes()));
            waiting.release();
            opened.run();
        }

        void closeIfOutdated() {
            if (handler == null) {
                return;
            }
            ApplicationCache own = byUser.get(Objects.requireNonNull(user));
            boolean isCurrent = own == null
                    ? shared.equals(cache)
                    : own.cluster().equals(cache) && own.refusal().get().isEmpty();
            if (!isCurrent) {
                end();
                client.close();
            }
        }

        @Override
        public void end() {
            if (ended) {
                return;
            }
            ended = true;
            selections.remove(this);
            waiting.release();
            if (handler != null) {
                handler.end();
                handler = null;
            }
        }
    }
}
