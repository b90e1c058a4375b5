package meridian.worker.format;

import com.google.protobuf.DescriptorProtos.DescriptorProto;
import com.google.protobuf.DescriptorProtos.FieldDescriptorProto;
import com.google.protobuf.DescriptorProtos.FileDescriptorProto;
import com.google.protobuf.Descriptors.DescriptorValidationException;
import com.google.protobuf.Descriptors.FileDescriptor;
import com.squareup.wire.schema.Field;
import com.squareup.wire.schema.Location;
import com.squareup.wire.schema.internal.parser.EnumElement;
import com.squareup.wire.schema.internal.parser.FieldElement;
import com.squareup.wire.schema.internal.parser.MessageElement;
import com.squareup.wire.schema.internal.parser.ProtoFileElement;
import com.squareup.wire.schema.internal.parser.ProtoParser;
import com.squareup.wire.schema.internal.parser.TypeElement;
import java.io.IOException;
import java.io.InputStream;
import java.util.HashSet;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Locale;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.Set;
import java.util.regex.Matcher;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.base.Bytes;
import org.jspecify.annotations.Nullable;

/**
 * Turns the text of a .proto file into descriptors. It leaves out options, extensions and services, so an import can be missing unless
 * a field has one of its types. Wire's own linker would require them all.
 */
final class ProtoFiles {
    /** Registries list no references for these imports. They are on the class path. */
    private static final Pattern WELL_KNOWN =
            Pattern.compile("(google/protobuf|google/type|confluent/type)/\\w+\\.proto");

    private static final Pattern SCALAR = Pattern.compile("double|float|bool|string|bytes|([us]?int|s?fixed)(32|64)");
    private static final Pattern MAP = Pattern.compile("map<(\\w+), *(.+)>");

    private final Map<String, String> references;
    private final Map<String, FileDescriptor> files = new LinkedHashMap<>();
    private final Set<String> visited = new HashSet<>();

    private ProtoFiles(Map<String, String> references) {
        this.references = references;
    }

    static FileDescriptor parse(String text, Map<String, String> references)
            throws DescriptorValidationException, IOException {
        return new ProtoFiles(references).file("schema", text);
    }

    /** A file depends on all that were loaded before it, which covers public imports. */
    private FileDescriptor file(String name, String text) throws DescriptorValidationException, IOException {
        ProtoFileElement parsed = ProtoParser.Companion.parse(Location.get(name), text);
        for (String path : Stream.concat(parsed.getImports().stream(), parsed.getPublicImports().stream())
                .toList()) {
            String imported = visited.add(path) ? imported(path) : null;
            if (imported != null) {
                files.put(path, file(path, imported));
            }
        }
        DescriptorProto.Builder types = types(parsed.getTypes());
        return FileDescriptor.buildFrom(
                FileDescriptorProto.newBuilder()
                        .setName(name)
                        .setPackage(Objects.toString(parsed.getPackageName(), ""))
                        .setSyntax(Objects.toString(parsed.getSyntax(), "proto2"))
                        .addAllDependency(files.keySet())
                        .addAllMessageType(types.getNestedTypeList())
                        .addAllEnumType(types.getEnumTypeList())
                        .build(),
                files.values().toArray(FileDescriptor[]::new));
    }

    private @Nullable String imported(String path) throws IOException {
        if (references.containsKey(path) || !WELL_KNOWN.matcher(path).matches()) {
            return references.get(path);
        }
        try (InputStream in = ProtoFiles.class.getResourceAsStream(path.startsWith("google") ? "/" + path : path)) {
            return in == null ? null : Bytes.wrap(in.readAllBytes()).toUtf8();
        }
    }

    /** Returns a message in which the types are nested. */
    private static DescriptorProto.Builder types(List<TypeElement> types) {
        DescriptorProto.Builder parent = DescriptorProto.newBuilder();
        for (TypeElement type : types) {
            if (type instanceof MessageElement message) {
                parent.addNestedType(message(message));
            } else if (type instanceof EnumElement values) {
                var added = parent.addEnumTypeBuilder().setName(type.getName());
                values.getConstants()
                        .forEach(each ->
                                added.addValueBuilder().setName(each.getName()).setNumber(each.getTag()));
            }
        }
        return parent;
    }

    private static DescriptorProto.Builder message(MessageElement element) {
        DescriptorProto.Builder message = types(element.getNestedTypes()).setName(element.getName());
        // A schema that was derived from a descriptor can declare the entries of its maps.
        message.getOptionsBuilder()
                .setMapEntry(element.getOptions().stream()
                        .anyMatch(option -> option.getName().equals("map_entry")
                                && option.getValue().equals("true")));
        for (FieldElement field : element.getFields()) {
            if (field.getLabel() == Field.Label.OPTIONAL) {
                addOneOf(message, "_" + field.getName(), List.of(field));
            } else {
                addField(message, field);
            }
        }
        element.getOneOfs().forEach(oneOf -> addOneOf(message, oneOf.getName(), oneOf.getFields()));
        return message;
    }

    private static void addOneOf(DescriptorProto.Builder message, String name, List<FieldElement> fields) {
        fields.forEach(field -> addField(message, field).setOneofIndex(message.getOneofDeclCount()));
        message.addOneofDeclBuilder().setName(name);
    }

    private static FieldDescriptorProto.Builder addField(DescriptorProto.Builder message, FieldElement element) {
        Matcher map = MAP.matcher(element.getType());
        if (map.matches()) {
            DescriptorProto.Builder entry = message.addNestedTypeBuilder().setName(element.getName() + "_Entry");
            entry.getOptionsBuilder().setMapEntry(true);
            addField(entry, "key", 1, map.group(1));
            addField(entry, "value", 2, map.group(2));
            return addField(message, element.getName(), element.getTag(), entry.getName())
                    .setLabel(FieldDescriptorProto.Label.LABEL_REPEATED);
        }
        FieldDescriptorProto.Builder field = addField(message, element.getName(), element.getTag(), element.getType());
        Optional.ofNullable(element.getDefaultValue()).ifPresent(field::setDefaultValue);
        Optional.ofNullable(element.getLabel())
                .ifPresent(label -> field.setLabel(FieldDescriptorProto.Label.valueOf("LABEL_" + label)));
        return field;
    }

    private static FieldDescriptorProto.Builder addField(
            DescriptorProto.Builder message, String name, int number, String type) {
        FieldDescriptorProto.Builder field =
                message.addFieldBuilder().setName(name).setNumber(number);
        return SCALAR.matcher(type).matches()
                ? field.setType(FieldDescriptorProto.Type.valueOf("TYPE_" + type.toUpperCase(Locale.ROOT)))
                : field.setTypeName(type);
    }
}
