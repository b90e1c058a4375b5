package meridian.kafka.admin;

import static meridian.server.Refusal.Code.INVALID;

import java.util.ArrayDeque;
import java.util.Comparator;
import java.util.Deque;
import java.util.HashMap;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Collectors;
import java.util.stream.Stream;
import meridian.access.Permission;
import meridian.api.Request;
import meridian.component.Topics;
import meridian.kafka.TopicKind;
import meridian.server.Refusal;
import org.jspecify.annotations.Nullable;

/** Serves {@link TopicKind#MESSAGES}. */
public record NewestMessages(Topics topics) {
    private static final int SHOWN = 100;
    private static final int SEARCHED = 100_000;
    private static final int LENGTH_MAX = 8 << 10;
    private static final int READS_MAX = 16;
    private static final Pattern CURSOR = Pattern.compile("(-?\\d{1,18}+(,|$))*+");

    public TopicKind.Messages read(Request request, TopicKind.Search wanted) {
        String topic = wanted.name();
        request.require(TopicKind.KIND.permission(), Permission.Action.READ, topic);
        String search = Objects.requireNonNullElse(wanted.search(), "");
        Map<Integer, Topics.Range> all = new TreeMap<>(topics.ranges(topic, 0));
        Map<Integer, Topics.Range> window = new TreeMap<>();
        all.forEach((partition, range) -> {
            long end = offset(wanted.before(), partition, range).orElse(range.end());
            long oldest = offset(wanted.after(), partition, range).orElse(range.start());
            window.put(
                    partition,
                    new Topics.Range(Math.max(oldest, end - (search.isEmpty() ? SHOWN : SEARCHED / all.size())), end));
        });

        Map<Integer, Long> starts = new TreeMap<>();
        window.forEach((partition, range) -> starts.put(partition, range.start()));
        Map<Integer, Deque<Topics.Message>> kept = new HashMap<>();
        Map<Integer, Topics.Range> remaining = window;
        int count = 0;
        for (int i = 0;
                i < READS_MAX && remaining.values().stream().anyMatch(range -> range.start() < range.end());
                i++) {
            Topics.Page page = topics.read(new Topics.Read(topic, remaining, search, LENGTH_MAX));
            for (Topics.Message message : page.messages()) {
                kept.computeIfAbsent(message.partition(), _ -> new ArrayDeque<>())
                        .add(message);
                if (++count > SHOWN) {
                    // Only the first of a partition, so that the next page can continue there.
                    Topics.Message dropped = kept.values().stream()
                            .filter(each -> !each.isEmpty())
                            .min(Comparator.comparingLong(
                                    each -> each.getFirst().timestamp()))
                            .orElseThrow()
                            .removeFirst();
                    starts.put(dropped.partition(), dropped.offset() + 1);
                }
            }
            remaining = page.remaining();
        }

        String older = cursor(starts.values().stream());
        return new TopicKind.Messages(
                kept.values().stream()
                        .flatMap(Deque::stream)
                        .sorted(Comparator.comparingLong(Topics.Message::timestamp)
                                .thenComparingLong(Topics.Message::offset)
                                .reversed())
                        .toList(),
                older.equals(cursor(all.values().stream().map(Topics.Range::start))) ? "" : older,
                cursor(window.values().stream().map(Topics.Range::end)),
                remaining.values().stream().anyMatch(range -> range.start() < range.end()));
    }

    private static Optional<Long> offset(@Nullable String cursor, int partition, Topics.Range range) {
        Refusal.unless(
                cursor == null || CURSOR.matcher(cursor).matches(),
                INVALID,
                "The cursor is not one that a page of messages has returned.");
        return Optional.ofNullable(cursor)
                .filter(text -> !text.isEmpty())
                .flatMap(text -> Stream.of(text.split(",")).skip(partition).findFirst())
                .map(text -> Math.clamp(Long.parseLong(text), range.start(), range.end()));
    }

    private static String cursor(Stream<Long> offsets) {
        return offsets.map(String::valueOf).collect(Collectors.joining(","));
    }
}
