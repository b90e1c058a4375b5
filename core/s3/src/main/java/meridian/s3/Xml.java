package meridian.s3;

import java.io.StringReader;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.format.DateTimeFormatter;
import java.time.format.DateTimeFormatterBuilder;
import java.util.ArrayList;
import java.util.List;
import java.util.Locale;
import javax.xml.stream.XMLInputFactory;
import javax.xml.stream.XMLStreamException;
import javax.xml.stream.XMLStreamReader;

/** A minimal XML element for S3. Documents with a DTD are refused. */
public final class Xml {
    private static final int ELEMENTS_MAX = 50_000;
    private static final int DEPTH_MAX = 10;
    private static final DateTimeFormatter TIME =
            new DateTimeFormatterBuilder().appendInstant(3).toFormatter(Locale.ROOT);

    private final String name;
    private final List<Xml> children = new ArrayList<>(0);
    private String text = "";

    /** @param name with its attributes, if it is to be written with any */
    public Xml(String name) {
        this.name = name;
    }

    public static Xml result(String name) {
        return new Xml(name + " xmlns=\"http://s3.amazonaws.com/doc/2006-03-01/\"");
    }

    public static Xml parse(String document) {
        XMLInputFactory factory = XMLInputFactory.newDefaultFactory();
        factory.setProperty(XMLInputFactory.SUPPORT_DTD, false);
        factory.setProperty(XMLInputFactory.IS_COALESCING, true);
        S3Error.MalformedXML.unless(
                document.chars().filter(each -> each == '<').count() <= 2 * ELEMENTS_MAX,
                "The document has too many elements.");
        try {
            XMLStreamReader reader = factory.createXMLStreamReader(new StringReader(document));
            reader.nextTag();
            return read(reader, 0);
        } catch (XMLStreamException _) {
            throw S3Error.MalformedXML.because("The body is not well-formed XML.");
        }
    }

    private static Xml read(XMLStreamReader reader, int depth) throws XMLStreamException {
        S3Error.MalformedXML.unless(depth < DEPTH_MAX, "The document is nested too deeply.");
        Xml element = new Xml(reader.getLocalName());
        StringBuilder text = new StringBuilder();
        for (reader.next(); !reader.isEndElement(); reader.next()) {
            if (reader.isStartElement()) {
                element.children.add(read(reader, depth + 1));
            } else if (reader.isCharacters()) {
                text.append(reader.getText());
            }
        }
        return element.set(element.children.isEmpty() ? text : "");
    }

    public List<Xml> all(String child) {
        return children.stream().filter(each -> each.name.equals(child)).toList();
    }

    public List<String> texts(String child) {
        return all(child).stream().map(each -> each.text).toList();
    }

    /** An empty one if there is none. */
    public Xml at(String child) {
        return all(child).stream().findFirst().orElseGet(() -> new Xml(child));
    }

    public String text(String child) {
        return at(child).text;
    }

    /** Unknown elements must not be ignored. */
    public Xml only(String... known) {
        children.forEach(child -> S3Error.NotImplemented.unless(
                List.of(known).contains(child.name), child.name + " is not implemented in " + name + "."));
        return this;
    }

    /** Adds one, and returns it. */
    public Xml child(String child) {
        children.add(new Xml(child));
        return children.getLast();
    }

    public Xml set(Object value) {
        text = value instanceof Instant time ? TIME.format(time) : value.toString();
        return this;
    }

    public Xml add(String child, Object value) {
        child(child).set(value);
        return this;
    }

    public Xml addUnlessEmpty(String child, String value) {
        return value.isEmpty() ? this : add(child, value);
    }

    public Xml addUser(String child, String user) {
        child(child).add("ID", user).add("DisplayName", user);
        return this;
    }

    public byte[] document() {
        return write(new StringBuilder("<?xml version=\"1.0\" encoding=\"UTF-8\"?>\n"))
                .toString()
                .getBytes(StandardCharsets.UTF_8);
    }

    private StringBuilder write(StringBuilder out) {
        out.append('<').append(name).append('>');
        for (int i = 0; i < text.length(); i++) {
            char each = text.charAt(i);
            if (each < ' ' || each == '<' || each == '>' || each == '&') {
                out.append("&#").append((int) each).append(';');
            } else {
                out.append(each);
            }
        }
        children.forEach(child -> child.write(out));
        return out.append("</")
                .append(name, 0, name.contains(" ") ? name.indexOf(' ') : name.length())
                .append('>');
    }
}
