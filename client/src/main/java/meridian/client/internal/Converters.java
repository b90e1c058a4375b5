package meridian.client.internal;

import io.etcd.jetcd.api.DeleteRangeRequest;
import io.etcd.jetcd.api.PutRequest;
import io.etcd.jetcd.api.RangeRequest;
import io.etcd.jetcd.api.RequestOp;
import io.etcd.jetcd.api.ResponseOp;
import meridian.client.KeyRange;
import meridian.client.Listing;
import meridian.client.Operation;
import meridian.client.OperationResult;
import meridian.client.ReadOptions;

/** Converts between the client's types and protocol messages. */
public final class Converters {
    private Converters() {}

    public static RequestOp of(Operation operation) {
        RequestOp.Builder request = RequestOp.newBuilder();
        return switch (operation) {
            case Operation.Put put -> request.setRequestPut(put(put)).build();
            case Operation.Delete(KeyRange range) ->
                request.setRequestDeleteRange(delete(range)).build();
            case Operation.Get(KeyRange range, ReadOptions options) ->
                request.setRequestRange(range(range, options)).build();
        };
    }

    public static PutRequest put(Operation.Put put) {
        return PutRequest.newBuilder()
                .setKey(KeyRange.key(put.key()).start())
                .setValue(put.value().wire())
                .setLease(put.lease())
                .build();
    }

    public static DeleteRangeRequest delete(KeyRange range) {
        return DeleteRangeRequest.newBuilder()
                .setKey(range.start())
                .setRangeEnd(range.end())
                .build();
    }

    public static RangeRequest range(KeyRange range, ReadOptions options) {
        return RangeRequest.newBuilder()
                .setKey(range.start())
                .setRangeEnd(range.end())
                .setRevision(options.revision())
                .setLimit(options.limit())
                .setKeysOnly(options.keysOnly())
                .setSerializable(options.mayBeOld())
                .build();
    }

    public static OperationResult result(ResponseOp response, long revision) {
        return switch (response.getResponseCase()) {
            case RESPONSE_PUT -> new OperationResult.Put();
            case RESPONSE_DELETE_RANGE ->
                new OperationResult.Deleted(response.getResponseDeleteRange().getDeleted());
            case RESPONSE_RANGE -> new OperationResult.Got(Listing.of(response.getResponseRange(), revision));
            case RESPONSE_TXN, RESPONSE_NOT_SET ->
                throw new IllegalStateException("an unexpected response: " + response.getResponseCase());
        };
    }
}
