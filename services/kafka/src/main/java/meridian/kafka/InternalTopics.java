package meridian.kafka;

/** The topics of Kafka and of Meridian's components. They have no placement of their own. */
public final class InternalTopics {
    private InternalTopics() {}

    public static boolean contains(String topic) {
        return topic.startsWith("meridian-") || topic.startsWith("__");
    }
}
