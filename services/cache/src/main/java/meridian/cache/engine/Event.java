package meridian.cache.engine;

/** Keyspace notification classes, with their configuration letters. */
public enum Event {
    GENERIC('g'),
    STRING('$'),
    LIST('l'),
    SET('s'),
    HASH('h'),
    SORTED_SET('z'),
    STREAM('t'),
    EXPIRED('x'),
    EVICTED('e');

    private final char letter;

    Event(char letter) {
        this.letter = letter;
    }

    public char letter() {
        return letter;
    }
}
