package meridian.store;

import meridian.base.Bytes;
import meridian.base.KeyRange;

/**
 * A condition on every key of a range. A missing single key compares as version, revisions and lease 0, and fails any
 * value comparison; a wider range without keys passes.
 *
 * @param number the operand for version, revisions and lease
 * @param value the operand for a value
 */
public record Comparison(KeyRange range, Target target, Relation relation, long number, Bytes value) {

    /** The compared field. */
    public enum Target {
        VERSION,
        CREATE_REVISION,
        MOD_REVISION,
        VALUE,
        LEASE
    }

    /** The comparison operator. */
    public enum Relation {
        EQUAL,
        GREATER,
        LESS,
        NOT_EQUAL
    }

    /** Returns whether it holds for a range without keys. */
    public boolean holdsForNothing() {
        return target != Target.VALUE && holds(KeyValue.ABSENT);
    }

    public boolean holds(KeyValue keyValue) {
        int order = switch (target) {
            case VERSION -> Long.compare(keyValue.version(), number);
            case CREATE_REVISION -> Long.compare(keyValue.createRevision(), number);
            case MOD_REVISION -> Long.compare(keyValue.modRevision(), number);
            case LEASE -> Long.compare(keyValue.lease(), number);
            case VALUE -> keyValue.value().compareTo(value);
        };
        return switch (relation) {
            case EQUAL -> order == 0;
            case NOT_EQUAL -> order != 0;
            case GREATER -> order > 0;
            case LESS -> order < 0;
        };
    }
}
