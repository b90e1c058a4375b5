package meridian.access;

import java.util.List;
import java.util.Map;
import java.util.NavigableMap;
import java.util.TreeMap;
import java.util.function.BiConsumer;
import java.util.function.BiFunction;
import java.util.function.Function;
import meridian.base.ByteReader;
import meridian.base.ByteReader.Malformed;
import meridian.base.ByteWriter;
import meridian.base.Bytes;

/** Encoding of callers, users, roles, tokens and their changes, for the store's commands and rows. */
public final class AccessCodec {
    private static final int ANONYMOUS = 1;
    private static final int USER = 2;
    private static final int CERTIFIED = 3;
    private static final int TOKEN = 4;
    private static final int UNAUTHENTICATED = 5;

    private static final int ENABLE = 1;
    private static final int DISABLE = 2;
    private static final int ADD_USER = 3;
    private static final int DELETE_USER = 4;
    private static final int CHANGE_PASSWORD = 5;
    private static final int GRANT_ROLE = 6;
    private static final int REVOKE_ROLE = 7;
    private static final int ADD_ROLE = 8;
    private static final int DELETE_ROLE = 9;
    private static final int GRANT_PERMISSION = 10;
    private static final int REVOKE_PERMISSION = 11;
    private static final int CREATE_TOKEN = 12;
    private static final int REVOKE_TOKEN = 13;
    private static final int REVOKE_OTHER_PERMISSION = 14;
    private static final int RENEW_TOKEN = 15;
    private static final int SET_EXTERNAL_USER = 16;
    private static final int REPLACE_TOKEN_KEY = 17;

    /** The index of an action is its code. */
    private static final List<Permission.Action> ACTIONS = List.of(
            Permission.Action.READ, Permission.Action.WRITE, Permission.Action.READ_WRITE, Permission.Action.ADMIN);

    /** Added to the code of an action when the kind of the names follows it. */
    private static final int WITH_KIND = 0x10;

    private AccessCodec() {}

    public static void writeCaller(ByteWriter writer, Caller caller) {
        switch (caller) {
            case Caller.Anonymous(), Caller.Owner() -> writer.u8(ANONYMOUS);
            case Caller.Unauthenticated() -> writer.u8(UNAUTHENTICATED);
            case Caller.User(String name, long since) ->
                writer.u8(USER).text(name).varint(since);
            case Caller.Certified(String name) -> writer.u8(CERTIFIED).text(name);
            case Caller.Token(String user, String id) ->
                writer.u8(TOKEN).text(user).text(id);
            case Caller.Node() -> throw new IllegalArgumentException("the node itself is never encoded as a caller");
        }
    }

    public static Caller readCaller(ByteReader reader) {
        int tag = reader.u8();
        return switch (tag) {
            case ANONYMOUS -> Caller.ANONYMOUS;
            case UNAUTHENTICATED -> Caller.UNAUTHENTICATED;
            case USER -> new Caller.User(reader.text(), reader.varint());
            case CERTIFIED -> new Caller.Certified(reader.text());
            case TOKEN -> new Caller.Token(reader.text(), reader.text());
            default -> throw new Malformed("an unknown caller " + tag);
        };
    }

    public static void writeChange(ByteWriter writer, AccessChange change) {
        switch (change) {
            case AccessChange.Enable(Bytes tokenKey) -> writer.u8(ENABLE).bytes(tokenKey);
            case AccessChange.ReplaceTokenKey(Bytes tokenKey) ->
                writer.u8(REPLACE_TOKEN_KEY).bytes(tokenKey);
            case AccessChange.Disable() -> writer.u8(DISABLE);
            case AccessChange.AddUser(String name, String hash) ->
                writer.u8(ADD_USER).text(name).text(hash);
            case AccessChange.DeleteUser(String name) -> writer.u8(DELETE_USER).text(name);
            case AccessChange.ChangePassword(String name, String hash) ->
                writer.u8(CHANGE_PASSWORD).text(name).text(hash);
            case AccessChange.GrantRole(String user, String role) ->
                writer.u8(GRANT_ROLE).text(user).text(role);
            case AccessChange.RevokeRole(String user, String role) ->
                writer.u8(REVOKE_ROLE).text(user).text(role);
            case AccessChange.AddRole(String name) -> writer.u8(ADD_ROLE).text(name);
            case AccessChange.DeleteRole(String name) -> writer.u8(DELETE_ROLE).text(name);
            case AccessChange.GrantPermission(String role, Permission permission) ->
                writePermission(writer.u8(GRANT_PERMISSION).text(role), permission);
            case AccessChange.RevokePermission(String role, String kind, Bytes name, Bytes end) -> {
                if (kind.equals(Permission.KEYS)) {
                    writer.u8(REVOKE_PERMISSION).text(role);
                } else {
                    writer.u8(REVOKE_OTHER_PERMISSION).text(role).text(kind);
                }
                writer.bytes(name).bytes(end);
            }
            case AccessChange.CreateToken(ApiToken token, Bytes hash) -> {
                writer.u8(CREATE_TOKEN).text(token.id());
                writeToken(writer, new Access.Token(token, hash));
            }
            case AccessChange.RevokeToken(String id) -> writer.u8(REVOKE_TOKEN).text(id);
            case AccessChange.RenewToken(String id, long expiresMillis) ->
                writer.u8(RENEW_TOKEN).text(id).varint(expiresMillis);
            case AccessChange.SetExternalUser(String name, ExternalId owner, List<String> roles) ->
                writer.u8(SET_EXTERNAL_USER)
                        .text(name)
                        .text(owner.provider())
                        .text(owner.subject())
                        .list(roles, writer::text);
        }
    }

    public static AccessChange readChange(ByteReader reader) {
        int tag = reader.u8();
        return switch (tag) {
            case ENABLE -> new AccessChange.Enable(reader.bytes());
            case REPLACE_TOKEN_KEY -> new AccessChange.ReplaceTokenKey(reader.bytes());
            case DISABLE -> new AccessChange.Disable();
            case ADD_USER -> new AccessChange.AddUser(reader.text(), reader.text());
            case DELETE_USER -> new AccessChange.DeleteUser(reader.text());
            case CHANGE_PASSWORD -> new AccessChange.ChangePassword(reader.text(), reader.text());
            case GRANT_ROLE -> new AccessChange.GrantRole(reader.text(), reader.text());
            case REVOKE_ROLE -> new AccessChange.RevokeRole(reader.text(), reader.text());
            case ADD_ROLE -> new AccessChange.AddRole(reader.text());
            case DELETE_ROLE -> new AccessChange.DeleteRole(reader.text());
            case GRANT_PERMISSION -> readGrant(reader);
            case REVOKE_PERMISSION ->
                new AccessChange.RevokePermission(reader.text(), Permission.KEYS, reader.bytes(), reader.bytes());
            case REVOKE_OTHER_PERMISSION ->
                new AccessChange.RevokePermission(reader.text(), reader.text(), reader.bytes(), reader.bytes());
            case CREATE_TOKEN -> readCreation(reader);
            case REVOKE_TOKEN -> new AccessChange.RevokeToken(reader.text());
            case RENEW_TOKEN -> new AccessChange.RenewToken(reader.text(), reader.varint());
            case SET_EXTERNAL_USER ->
                new AccessChange.SetExternalUser(
                        reader.text(), new ExternalId(reader.text(), reader.text()), list(reader, ByteReader::text));
            default -> throw new Malformed("an unknown change of access " + tag);
        };
    }

    private static AccessChange readCreation(ByteReader reader) {
        Access.Token token = readToken(reader.text(), reader);
        return new AccessChange.CreateToken(token.content(), token.hash());
    }

    private static AccessChange readGrant(ByteReader reader) {
        String role = reader.text();
        return new AccessChange.GrantPermission(role, readPermission(reader));
    }

    public static void writeAll(ByteWriter writer, Access access) {
        writer.bool(access.enabled()).varint(access.revision()).bytes(access.tokenKey());
        writeNamed(writer, access.users(), AccessCodec::writeUser);
        writeNamed(writer, access.roles(), AccessCodec::writeRole);
        writeNamed(writer, access.tokens(), AccessCodec::writeToken);
    }

    public static Access readAll(ByteReader reader) {
        return new Access(
                reader.bool(),
                reader.varint(),
                reader.bytes(),
                readNamed(reader, AccessCodec::readUser),
                readNamed(reader, AccessCodec::readRole),
                readNamed(reader, AccessCodec::readToken));
    }

    private static <T> void writeNamed(ByteWriter writer, Map<String, T> all, BiConsumer<ByteWriter, T> element) {
        writer.varint(all.size());
        all.forEach((name, each) -> element.accept(writer.text(name), each));
    }

    private static <T> NavigableMap<String, T> readNamed(ByteReader reader, BiFunction<String, ByteReader, T> element) {
        NavigableMap<String, T> all = new TreeMap<>();
        for (int left = reader.count(); left > 0; left--) {
            String name = reader.text();
            all.put(name, element.apply(name, reader));
        }
        return all;
    }

    public static void writeUser(ByteWriter writer, Access.User user) {
        writer.text(user.hash()).varint(user.since()).varint(user.roles().size());
        user.roles().forEach(writer::text);
    }

    public static Access.User readUser(String name, ByteReader reader) {
        String hash = reader.text();
        long since = reader.varint();
        return new Access.User(name, hash, list(reader, ByteReader::text), since);
    }

    public static void writeRole(ByteWriter writer, Access.Role role) {
        writer.list(role.permissions(), permission -> writePermission(writer, permission));
    }

    public static Access.Role readRole(String name, ByteReader reader) {
        return new Access.Role(name, list(reader, AccessCodec::readPermission));
    }

    private static <T> List<T> list(ByteReader reader, Function<ByteReader, T> element) {
        return reader.list(() -> element.apply(reader));
    }

    /** Without the id, which is part of the row key. */
    public static void writeToken(ByteWriter writer, Access.Token token) {
        ApiToken content = token.content();
        writer.text(content.user())
                .text(content.title())
                .varint(content.createdMillis())
                .varint(content.expiresMillis())
                .bytes(token.hash());
    }

    public static Access.Token readToken(String id, ByteReader reader) {
        ApiToken content = new ApiToken(id, reader.text(), reader.text(), reader.varint(), reader.varint());
        return new Access.Token(content, reader.bytes());
    }

    private static void writePermission(ByteWriter writer, Permission permission) {
        int action = ACTIONS.indexOf(permission.action());
        if (permission.kind().equals(Permission.KEYS)) {
            writer.u8(action);
        } else {
            writer.u8(WITH_KIND + action).text(permission.kind());
        }
        writer.bytes(permission.name()).bytes(permission.end());
    }

    private static Permission readPermission(ByteReader reader) {
        int code = reader.u8();
        String kind = code < WITH_KIND ? Permission.KEYS : reader.text();
        int action = code % WITH_KIND;
        if (action >= ACTIONS.size()) {
            throw new Malformed("a permission for an unknown action " + code);
        }
        return new Permission(kind, ACTIONS.get(action), reader.bytes(), reader.bytes());
    }
}
