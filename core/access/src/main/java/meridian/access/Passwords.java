package meridian.access;

import java.nio.charset.StandardCharsets;
import java.security.MessageDigest;
import java.util.Base64;
import java.util.concurrent.CompletableFuture;
import java.util.concurrent.RejectedExecutionException;
import java.util.function.Supplier;
import meridian.base.AddressBlock;
import meridian.base.ByteWriter;
import meridian.base.Randomness;
import meridian.server.Tasks;
import org.bouncycastle.crypto.generators.Argon2BytesGenerator;
import org.bouncycastle.crypto.generators.OpenBSDBCrypt;
import org.bouncycastle.crypto.params.Argon2Parameters;

/**
 * Hashes passwords with Argon2id, at the cost recommended by OWASP's password storage cheat sheet. That is
 * CPU-intensive, so it runs on a few dedicated threads and never while a command is applied. A hash includes its
 * parameters, so that the cost can be raised later.
 */
public final class Passwords implements AutoCloseable {
    private static final Cost COST = new Cost(19 * 1024, 2, 1);
    private static final int SALT_BYTES = 16;
    private static final int HASH_BYTES = 32;
    /** etcd's algorithm: migrated users keep their passwords. */
    private static final String BCRYPT = "$2";

    private static final Base64.Encoder ENCODER = Base64.getEncoder().withoutPadding();

    /** A dummy hash to compare against for unknown users, so that the timing is the same. */
    private static final String DUMMY_HASH = text(COST, new byte[SALT_BYTES], new byte[HASH_BYTES]);

    private final Randomness randomness;
    private final FairExecutor threads;

    public Passwords(AccessConfig config, Randomness randomness) {
        this.randomness = randomness;
        this.threads =
                new FairExecutor(config.hashingThreads(), config.hashingWaiting(), Tasks.threads("store-passwords-"));
    }

    private record Cost(int kibibytes, int passes, int lanes) {}

    /** Fails with {@link RejectedExecutionException} when too many wait. An empty password has an empty hash. */
    public CompletableFuture<String> hash(String password) {
        if (password.isEmpty()) {
            return CompletableFuture.completedFuture("");
        }
        byte[] salt = new ByteWriter(SALT_BYTES)
                .u64(randomness.nextLong())
                .u64(randomness.nextLong())
                .toArray();
        return threads.run(AddressBlock.UNKNOWN, () -> text(COST, salt, argon2(password, COST, salt)));
    }

    /** Runs a password check. Fails with {@link RejectedExecutionException} if the queue is full. */
    public <T> CompletableFuture<T> compareLater(AddressBlock client, Supplier<T> work) {
        return threads.run(client, work);
    }

    /** Slow. Nothing matches an empty hash. */
    public static boolean matches(String password, String hash) {
        return matchesNow(password, hash.isEmpty() ? DUMMY_HASH : hash) && !hash.isEmpty();
    }

    private static boolean matchesNow(String password, String hash) {
        if (hash.startsWith(BCRYPT)) {
            return OpenBSDBCrypt.checkPassword(hash, password.toCharArray());
        }
        String[] parts = hash.split("\\$", -1);
        String[] numbers = parts[3].replaceAll("[a-z]=", "").split(",", -1);
        Cost cost = new Cost(Integer.parseInt(numbers[0]), Integer.parseInt(numbers[1]), Integer.parseInt(numbers[2]));
        byte[] salt = Base64.getDecoder().decode(parts[4]);
        return MessageDigest.isEqual(Base64.getDecoder().decode(parts[5]), argon2(password, cost, salt));
    }

    private static byte[] argon2(String password, Cost cost, byte[] salt) {
        Argon2BytesGenerator generator = new Argon2BytesGenerator();
        generator.init(new Argon2Parameters.Builder(Argon2Parameters.ARGON2_id)
                .withVersion(Argon2Parameters.ARGON2_VERSION_13)
                .withMemoryAsKB(cost.kibibytes)
                .withIterations(cost.passes)
                .withParallelism(cost.lanes)
                .withSalt(salt)
                .build());
        byte[] hash = new byte[HASH_BYTES];
        generator.generateBytes(password.getBytes(StandardCharsets.UTF_8), hash);
        return hash;
    }

    /** In the form that the reference implementation of Argon2 writes. */
    private static String text(Cost cost, byte[] salt, byte[] hash) {
        return "$argon2id$v=19$m=" + cost.kibibytes + ",t=" + cost.passes + ",p=" + cost.lanes + "$"
                + ENCODER.encodeToString(salt) + "$" + ENCODER.encodeToString(hash);
    }

    @Override
    public void close() {
        threads.close();
    }
}
