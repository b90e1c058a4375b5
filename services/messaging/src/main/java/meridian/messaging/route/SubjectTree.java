package meridian.messaging.route;

import java.util.Iterator;
import java.util.Map;
import java.util.Set;
import java.util.function.Consumer;
import meridian.base.ShrinkingMap;

/** Values by pattern: a trie of tokens. */
final class SubjectTree<T> {
    private Map<String, SubjectTree<T>> children = Map.of();
    private Set<T> values = Set.of();

    void add(Subject pattern, T value) {
        SubjectTree<T> node = this;
        for (String token : pattern.tokens()) {
            node.children = node.children.isEmpty() ? new ShrinkingMap<>() : node.children;
            node = node.children.computeIfAbsent(token, _ -> new SubjectTree<>());
        }
        node.values = node.values.isEmpty() ? ShrinkingMap.newSet() : node.values;
        node.values.add(value);
    }

    /** The value must be present. */
    void remove(Subject pattern, T value) {
        remove(pattern.tokens().iterator(), value);
    }

    /** Returns whether this node has become empty. */
    private boolean remove(Iterator<String> tokens, T value) {
        if (tokens.hasNext()) {
            children.computeIfPresent(tokens.next(), (_, child) -> child.remove(tokens, value) ? null : child);
        } else {
            values.remove(value);
        }
        return children.isEmpty() && values.isEmpty();
    }

    /** A wildcard in the subject is an ordinary token. Returns the number of nodes and values that it has visited. */
    int match(Subject subject, Consumer<T> found) {
        return subject.isWellFormed() ? match(subject.text(), 0, found) : 0;
    }

    private int match(String subject, int from, Consumer<T> found) {
        if (from > subject.length()) {
            values.forEach(found);
            return 1 + values.size();
        }
        int dot = subject.indexOf('.', from);
        String token = subject.substring(from, dot < 0 ? subject.length() : dot);
        int next = from + token.length() + 1;
        return 1
                + descend(">", subject, subject.length() + 1, found)
                + descend("*", subject, next, found)
                + (token.equals("*") || token.equals(">") ? 0 : descend(token, subject, next, found));
    }

    private int descend(String token, String subject, int from, Consumer<T> found) {
        SubjectTree<T> child = children.get(token);
        return child == null ? 0 : child.match(subject, from, found);
    }
}
