package meridian.bench;

/** A system in a comparison, and its suite. */
record Contender(SystemUnderTest system, Suite suite) {
    String name() {
        return system.name();
    }
}
