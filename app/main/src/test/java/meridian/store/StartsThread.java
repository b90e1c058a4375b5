package meridian.store;

/** Violates the rules about exceptions, for {@code ArchitectureRulesTest}. */
public final class StartsThread {
    public void exceptionCaught() {
        Thread.startVirtualThread(() -> {});
    }
}
