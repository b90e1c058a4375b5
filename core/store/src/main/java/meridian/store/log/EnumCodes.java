package meridian.store.log;

import java.util.List;
import meridian.access.AccessProblem;
import meridian.base.ByteReader;
import meridian.base.ByteReader.Malformed;
import meridian.base.ByteWriter;
import meridian.store.Comparison;
import meridian.store.RangeQuery;
import meridian.store.Store;

/**
 * Encodes enum constants as single bytes: their index in an append-only list, so that reordering an enum does not
 * change the meaning of old bytes.
 */
public record EnumCodes<E extends Enum<E>>(List<E> inOrder) {
    public static final EnumCodes<Comparison.Target> TARGET = new EnumCodes<>(List.of(
            Comparison.Target.VERSION,
            Comparison.Target.CREATE_REVISION,
            Comparison.Target.MOD_REVISION,
            Comparison.Target.VALUE,
            Comparison.Target.LEASE));
    public static final EnumCodes<Comparison.Relation> RELATION = new EnumCodes<>(List.of(
            Comparison.Relation.EQUAL,
            Comparison.Relation.GREATER,
            Comparison.Relation.LESS,
            Comparison.Relation.NOT_EQUAL));
    public static final EnumCodes<RangeQuery.SortTarget> SORT_TARGET = new EnumCodes<>(List.of(
            RangeQuery.SortTarget.KEY,
            RangeQuery.SortTarget.VERSION,
            RangeQuery.SortTarget.CREATE_REVISION,
            RangeQuery.SortTarget.MOD_REVISION,
            RangeQuery.SortTarget.VALUE));
    public static final EnumCodes<RangeQuery.SortOrder> SORT_ORDER = new EnumCodes<>(
            List.of(RangeQuery.SortOrder.NONE, RangeQuery.SortOrder.ASCENDING, RangeQuery.SortOrder.DESCENDING));
    static final EnumCodes<Store.Alarm.Kind> ALARM =
            new EnumCodes<>(List.of(Store.Alarm.Kind.NO_SPACE, Store.Alarm.Kind.CORRUPT));
    static final EnumCodes<AccessProblem> ACCESS_PROBLEM = new EnumCodes<>(List.of(
            AccessProblem.LOGIN_REQUIRED,
            AccessProblem.INVALID_TOKEN,
            AccessProblem.PERMISSION_DENIED,
            AccessProblem.LOGIN_FAILED,
            AccessProblem.LOCKED_OUT,
            AccessProblem.NOT_ENABLED,
            AccessProblem.ROOT_USER_MISSING,
            AccessProblem.ROOT_ROLE_MISSING,
            AccessProblem.USER_EXISTS,
            AccessProblem.USER_NAME_EMPTY,
            AccessProblem.USER_NOT_FOUND,
            AccessProblem.ROLE_EXISTS,
            AccessProblem.ROLE_NAME_EMPTY,
            AccessProblem.ROLE_NOT_FOUND,
            AccessProblem.ROLE_NOT_GRANTED,
            AccessProblem.PERMISSION_NOT_GIVEN,
            AccessProblem.PERMISSION_NOT_GRANTED,
            AccessProblem.INVALID_MANAGEMENT,
            AccessProblem.TOKEN_NOT_FOUND,
            AccessProblem.TOO_MANY_TOKENS,
            AccessProblem.TOKEN_TITLE_TOO_LONG,
            AccessProblem.OWNER_REQUIRED));

    void write(ByteWriter writer, E value) {
        writer.u8(inOrder.indexOf(value));
    }

    E read(ByteReader reader) {
        int code = reader.u8();
        if (code >= inOrder.size()) {
            throw new Malformed("the code " + code + " where one of " + inOrder + " was expected");
        }
        return inOrder.get(code);
    }
}
