package meridian.store.state;

import meridian.base.KeyRange;
import meridian.store.Reply;
import meridian.store.Watcher;

/** The retained change history. */
public interface History {
    long revision();

    /** Reads a batch of changes, starting at a revision: see {@link View#changes}. */
    Reply<Watcher.Batch> changes(long fromRevision, KeyRange range, boolean withPrevious, int maxBytes);

    static History of(StoreMachine machine) {
        return new History() {
            @Override
            public long revision() {
                try (View view = machine.view()) {
                    return view.revision();
                }
            }

            @Override
            public Reply<Watcher.Batch> changes(long fromRevision, KeyRange range, boolean withPrevious, int maxBytes) {
                try (View view = machine.view()) {
                    return view.changes(fromRevision, range, withPrevious, maxBytes);
                }
            }
        };
    }
}
