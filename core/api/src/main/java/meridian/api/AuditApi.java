package meridian.api;

import com.fasterxml.jackson.annotation.JsonPropertyDescription;
import java.util.List;
import meridian.command.ApiCall;
import org.jspecify.annotations.Nullable;

/** The endpoint for the audit logs of all nodes. */
public final class AuditApi {
    public static final ApiCall<Filter, AuditRecords> LIST = new ApiCall<>(
            "GET audit",
            "Returns the entries of all nodes' audit logs, the newest first.",
            Filter.class,
            AuditRecords.class);

    public static final int PAGE_MAX = 500;

    private AuditApi() {}

    public record Filter(
            @JsonPropertyDescription("A part of the user's name.") @Nullable
            String user,

            @JsonPropertyDescription("allowed, refused or failed.") @Nullable
            String outcome,

            @JsonPropertyDescription("The earliest time, in Unix milliseconds.") @Nullable
            Long since,

            @JsonPropertyDescription("The size of a page, at most 500.") @Nullable
            Integer limit,

            @JsonPropertyDescription("The value of `next` in the previous page.") @Nullable
            String after) {}

    /** @param at in Unix milliseconds */
    public record AuditRecord(
            long at,
            String node,
            String user,
            String from,
            String action,
            String target,
            String outcome,
            String reason) {}

    /**
     * @param next empty on the last page; a page before it may have no entries
     * @param missing the nodes that have not responded
     */
    public record AuditRecords(List<AuditRecord> entries, String next, List<String> missing) {}
}
