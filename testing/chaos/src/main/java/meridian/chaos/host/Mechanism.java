package meridian.chaos.host;

/** An operating system mechanism for injecting faults. */
public enum Mechanism {
    /** Network and mount namespaces, a bridge and pairs of interfaces. */
    HOSTS("iproute2"),
    /** Loop-mounted file systems, and their shutdown. */
    DISKS("e2fsprogs"),
    /** File system freezing. */
    STALLS(""),
    /** Packet filter rules. */
    PACKETS("nftables"),
    /** Control groups. */
    CPU_LIMITS(""),
    /** A preloaded library that fakes the clock. */
    CLOCKS("faketime"),
    /** A preloaded library that disables fsync. */
    FALSE_SYNCS("eatmydata");

    private final String source;

    Mechanism(String source) {
        this.source = source;
    }

    /** The Debian package that provides it; empty if every machine has it. */
    String source() {
        return source;
    }
}
