package meridian.flow;

import java.util.Map;
import java.util.TreeMap;
import meridian.component.NodeContext;
import meridian.component.StoredTexts;
import meridian.pipeline.Progress;
import meridian.server.ApplicationText;
import meridian.server.Refusal;

/**
 * Keeps the errors of a pipeline out of its rows, which are in all regions: an error may quote a record. Each error is
 * a stored text, and its row has {@link #IN_OBJECT} instead. Any other text in a row is the error itself: the node's
 * own advice, or an error that an earlier version has stored.
 */
final class StoredErrors {
    static final String LAST = "last";
    static final String SETTLED = "settled";

    /** A node of an earlier version shows this text. It is stored, so it must never change. */
    private static final String IN_OBJECT = "The error is in the object storage; see also `meridian flow logs`.";

    private static final String NOT_STORED = "The error could not be stored: see `meridian flow logs`.";

    private final StoredTexts texts;

    StoredErrors(NodeContext node, String pipeline) {
        this.texts = new StoredTexts(node, PipelineKind.KIND.id(pipeline));
    }

    /** Returns the text for the row. A pipeline often fails because the storage does, and must still settle then. */
    String store(String name, ApplicationText error) {
        if (error.isEmpty()) {
            return "";
        }
        try {
            texts.put(name, error);
            return IN_OBJECT;
        } catch (Refusal _) {
            return NOT_STORED;
        }
    }

    FlowState.Totals store(Progress progress) {
        Map<String, FlowApi.PartError> errors = new TreeMap<>();
        progress.errors()
                .forEach((part, error) -> errors.put(
                        part,
                        new FlowApi.PartError(store(nameOf(part), error.message()), error.millis(), error.current())));
        return new FlowState.Totals(progress.running(), progress.values(), errors);
    }

    /** @param inRow what {@link #store} has returned. It stands in for an error that cannot be read */
    ApplicationText load(String name, String inRow) {
        ApplicationText fallback = ApplicationText.of(inRow);
        try {
            return inRow.equals(IN_OBJECT) ? texts.get(name).orElse(fallback) : fallback;
        } catch (Refusal _) {
            return fallback;
        }
    }

    Progress load(FlowState.Totals totals) {
        Map<String, Progress.PartError> errors = new TreeMap<>();
        totals.errors()
                .forEach((part, error) -> errors.put(
                        part,
                        new Progress.PartError(load(nameOf(part), error.message()), error.millis(), error.current())));
        return new Progress(totals.running(), totals.values(), errors);
    }

    private static String nameOf(String part) {
        return "parts/" + part;
    }

    void deleteAll() {
        texts.deleteAll();
    }
}
