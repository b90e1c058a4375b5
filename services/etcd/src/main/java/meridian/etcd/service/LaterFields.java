package meridian.etcd.service;

import com.google.protobuf.Empty;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;
import io.etcd.jetcd.api.AuthUserAddRequest;
import io.etcd.jetcd.api.Compare;
import io.etcd.jetcd.api.HashKVResponse;
import io.etcd.jetcd.api.ResponseHeader;
import io.etcd.jetcd.api.WatchCreateRequest;
import io.etcd.jetcd.api.WatchResponse;
import io.grpc.MethodDescriptor;
import io.grpc.protobuf.ProtoUtils;
import java.util.List;
import meridian.etcd.EtcdErrors;

/**
 * Fields of etcd's messages that are newer than our stubs. Protobuf keeps unknown fields by number; this class names
 * them.
 */
public final class LaterFields {
    /** {@code Compare.CompareTarget.LEASE} */
    public static final int COMPARE_TARGET_LEASE = 4;

    public static final int COMPARE_LEASE = 8;
    public static final int WATCH_CREATE_WATCH_ID = 7;
    public static final int WATCH_CREATE_FRAGMENT = 8;
    public static final int WATCH_RESPONSE_FRAGMENT = 7;
    public static final int HASH_KV_REVISION = 4;

    public static final int USER_ADD_OPTIONS = 3;
    public static final int USER_ADD_OPTIONS_NO_PASSWORD = 1;

    static final MethodDescriptor<Empty, Empty> AUTH_STATUS = method("etcdserverpb.Auth/AuthStatus");
    static final MethodDescriptor<Empty, Empty> LEASE_LEASES = method("etcdserverpb.Lease/LeaseLeases");

    private LaterFields() {}

    /** The stubs lack these methods and their messages, so all fields of the response are unknown fields. */
    private static MethodDescriptor<Empty, Empty> method(String name) {
        var marshaller = ProtoUtils.marshaller(Empty.getDefaultInstance());
        return MethodDescriptor.newBuilder(marshaller, marshaller)
                .setType(MethodDescriptor.MethodType.UNARY)
                .setFullMethodName(name)
                .build();
    }

    static Empty authStatus(ResponseHeader header, boolean enabled, long revision) {
        return response(header, single(2, enabled ? 1 : 0).toBuilder().mergeFrom(single(3, revision)));
    }

    static Empty leases(ResponseHeader header, List<Long> ids) {
        UnknownFieldSet.Builder fields = UnknownFieldSet.newBuilder();
        ids.forEach(id -> fields.mergeLengthDelimitedField(2, single(1, id).toByteString()));
        return response(header, fields);
    }

    /** The header is the first field of each of etcd's responses. */
    static Empty response(ResponseHeader header, UnknownFieldSet.Builder fields) {
        return Empty.newBuilder()
                .setUnknownFields(fields.mergeLengthDelimitedField(1, header.toByteString())
                        .build())
                .build();
    }

    public static AuthUserAddRequest userWithoutPassword(String name) {
        UnknownFieldSet options = single(USER_ADD_OPTIONS_NO_PASSWORD, 1);
        return AuthUserAddRequest.newBuilder()
                .setName(name)
                .setUnknownFields(UnknownFieldSet.newBuilder()
                        .mergeLengthDelimitedField(USER_ADD_OPTIONS, options.toByteString())
                        .build())
                .build();
    }

    static long lease(Compare compare) {
        return number(compare, COMPARE_LEASE);
    }

    /** The id the client chose, or 0 to have one chosen. */
    static long watchId(WatchCreateRequest request) {
        return number(request, WATCH_CREATE_WATCH_ID);
    }

    static boolean wantsFragments(WatchCreateRequest request) {
        return number(request, WATCH_CREATE_FRAGMENT) != 0;
    }

    /** Marks that the rest of the revision follows in the next response. */
    static WatchResponse.Builder asFragment(WatchResponse.Builder response) {
        return response.setUnknownFields(single(WATCH_RESPONSE_FRAGMENT, 1));
    }

    static HashKVResponse.Builder hashRevision(HashKVResponse.Builder response, long revision) {
        return response.setUnknownFields(single(HASH_KV_REVISION, revision));
    }

    /** Whether the user has no password and cannot log in with one. */
    static boolean isWithoutPassword(AuthUserAddRequest request) {
        var options = request.getUnknownFields().getField(USER_ADD_OPTIONS).getLengthDelimitedList();
        try {
            return !options.isEmpty()
                    && UnknownFieldSet.parseFrom(options.getLast())
                            .getField(USER_ADD_OPTIONS_NO_PASSWORD)
                            .getVarintList()
                            .contains(1L);
        } catch (InvalidProtocolBufferException _) {
            throw EtcdErrors.because(EtcdErrors.INVALID_AUTH_MANAGEMENT);
        }
    }

    private static UnknownFieldSet single(int field, long value) {
        return UnknownFieldSet.newBuilder()
                .addField(
                        field,
                        UnknownFieldSet.Field.newBuilder().addVarint(value).build())
                .build();
    }

    private static long number(Message message, int field) {
        var values = message.getUnknownFields().getField(field).getVarintList();
        return values.isEmpty() ? 0 : values.getLast();
    }
}
