package meridian.testkit.fuzz;

import java.nio.file.Files;
import java.nio.file.Path;
import java.util.List;
import java.util.Objects;
import org.jspecify.annotations.Nullable;

/** The methods that Jazzer calls. {@code testing/fuzz/run} starts it. */
public final class Fuzzer {
    private static final int INPUTS_PER_START = 10_000;

    private static @Nullable FuzzTarget target;
    private static long inputs;

    private Fuzzer() {}

    /** @param arguments the class of a {@link FuzzTarget}, and the folder of its corpus, which gets the saved inputs */
    public static void fuzzerInitialize(String[] arguments) throws Exception {
        var constructor =
                Class.forName(arguments[0]).asSubclass(FuzzTarget.class).getDeclaredConstructor();
        constructor.setAccessible(true);
        target = constructor.newInstance();
        List<byte[]> saved = Inputs.saved(target.getClass());
        for (int i = 0; i < saved.size(); i++) {
            Files.write(Path.of(arguments[1], "saved-" + i), saved.get(i));
        }
        target.open();
    }

    public static void fuzzerTestOneInput(byte[] input) throws Exception {
        Objects.requireNonNull(target);
        if (++inputs % INPUTS_PER_START == 0) {
            target.close();
            target.open();
        }
        try {
            target.check(input);
        } catch (Exception | Error e) {
            System.err.println("Finding: " + Inputs.line(input));
            throw e;
        }
    }

    public static boolean isRunning() {
        return target != null;
    }
}
