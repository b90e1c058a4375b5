package meridian.flow;

import java.util.List;
import java.util.Map;
import meridian.component.Header;
import meridian.pipeline.WriteStamp;

/**
 * For each destination of a pipeline, the first stamp that a restore leaves out.
 *
 * @param folders by bucket and prefix, such as {@code lake/orders/}
 */
record OutputLimits(Map<String, WriteStamp> topics, Map<String, WriteStamp> folders) {
    boolean excludesMessage(String topic, List<Header> headers) {
        WriteStamp limit = topics.get(topic);
        return limit != null
                && headers.stream()
                        .anyMatch(header -> header.name().equals(WriteStamp.HEADER) && reaches(header.value(), limit));
    }

    boolean excludesObject(String bucket, String key) {
        String path = bucket + "/" + key;
        return folders.entrySet().stream()
                .anyMatch(folder -> path.startsWith(folder.getKey()) && reaches(key, folder.getValue()));
    }

    private static boolean reaches(String text, WriteStamp limit) {
        return WriteStamp.find(text).filter(stamp -> stamp.isAtOrAfter(limit)).isPresent();
    }
}
