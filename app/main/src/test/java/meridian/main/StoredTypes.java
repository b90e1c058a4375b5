package meridian.main;

import static org.assertj.core.api.Assertions.assertThat;

import com.fasterxml.jackson.annotation.JsonValue;
import java.io.File;
import java.io.IOException;
import java.io.InputStream;
import java.lang.classfile.ClassFile;
import java.lang.classfile.ClassModel;
import java.lang.classfile.CodeElement;
import java.lang.classfile.MethodModel;
import java.lang.classfile.instruction.ConstantInstruction;
import java.lang.classfile.instruction.InvokeInstruction;
import java.lang.constant.ClassDesc;
import java.lang.constant.ConstantDescs;
import java.lang.invoke.MethodType;
import java.lang.reflect.AccessFlag;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.Type;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.ArrayList;
import java.util.Collections;
import java.util.HashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.Set;
import java.util.TreeMap;
import java.util.regex.Pattern;
import java.util.stream.Stream;
import meridian.base.ByteReader;
import meridian.base.Bytes;
import meridian.store.KeyValue;

/** Finds in the bytecode of the node what it stores, or sends to other nodes. */
final class StoredTypes {
    /** These methods take the class of a JSON value. A method that passes such a class on must be listed too. */
    private static final Set<String> JSON_METHODS = Set.of(
            "Json.decode",
            "Rpc$Codec.json",
            "Rpc$Spec.of",
            "Rpc$Spec.bulk",
            "JsonRow.<init>",
            "Catalog.<init>",
            "Peers.serve",
            "QueryJob.description");

    /** These classes keep a class that one of those methods was given. */
    private static final Set<String> JSON_HOLDERS = Set.of("meridian/cluster/Rpc$Codec", "meridian/query/Catalog");

    private static final Set<String> ROW_CLASSES = Set.of("meridian/cluster/JsonRow", "meridian/query/Catalog");

    private static final Pattern RELEVANT =
            Pattern.compile("ByteReader|RowFormat|Rpc\\.|JsonRow|Json\\.decode|Catalog<");
    private static final Set<Class<?>> INPUTS = Set.of(ByteReader.class, byte[].class, Bytes.class, KeyValue.class);

    /** The records and enums in JSON values, by name. */
    final Map<String, Class<?>> json = new TreeMap<>();

    /** The types of the rows in the system state, of which every node has a replica. */
    final Set<Class<?>> rows = new HashSet<>();

    /** The static methods that turn nothing but bytes into a value, by class and name. */
    final Map<String, Method> decoders = new TreeMap<>();

    /** The calls of {@link ByteReader} in each class. */
    final Map<String, String> reads = new TreeMap<>();

    StoredTypes() throws IOException, ReflectiveOperationException {
        scanSources(Path.of("../../workers/api/src/main/java"));
        for (String folder : List.of("core", "services", "app")) {
            for (File module :
                    new File("../../" + folder).listFiles(each -> new File(each, "src/main/java").exists())) {
                scanSources(module.toPath().resolve("src/main/java"));
            }
        }
    }

    private void scanSources(Path root) throws IOException, ReflectiveOperationException {
        try (Stream<Path> files = Files.walk(root)) {
            for (Path file : files.filter(each -> each.toString().matches(".*/\\w+\\.java"))
                    .toList()) {
                if (RELEVANT.matcher(Files.readString(file)).find()) {
                    String name = root.relativize(file)
                            .toString()
                            .replace(".java", "")
                            .replace('/', '.');
                    for (Class<?> type :
                            getClass().getClassLoader().loadClass(name).getNestMembers()) {
                        scan(type);
                    }
                }
            }
        }
    }

    private void scan(Class<?> type) throws IOException, ReflectiveOperationException {
        try (InputStream in = type.getResourceAsStream("/" + type.getName().replace('.', '/') + ".class")) {
            ClassModel model = ClassFile.of().parse(in.readAllBytes());
            for (MethodModel method : model.methods()) {
                List<CodeElement> code = method.code().stream()
                        .flatMap(each -> each.elementStream())
                        .toList();
                findJson(model.thisClass().asInternalName(), method.methodName().stringValue(), code);
                if (type != ByteReader.class) {
                    findBinary(type, method, code);
                }
            }
        }
    }

    /** The arguments of a call are taken to be the last class literals before it. */
    private void findJson(String owner, String method, List<CodeElement> code) {
        List<ClassDesc> literals = new ArrayList<>();
        boolean passesOn = takesJson(owner, method) || JSON_HOLDERS.contains(owner);
        for (CodeElement element : code) {
            if (element instanceof ConstantInstruction constant
                    && constant.constantValue() instanceof ClassDesc literal) {
                literals.add(literal);
            } else if (!passesOn
                    && element instanceof InvokeInstruction call
                    && takesJson(call.owner().asInternalName(), call.name().stringValue())) {
                int count = Collections.frequency(call.typeSymbol().parameterList(), ConstantDescs.CD_Class);
                assertThat(literals)
                        .as("%s.%s passes on a class: add it to JSON_METHODS", owner, method)
                        .hasSizeGreaterThanOrEqualTo(count);
                for (int i = 0; i < count; i++) {
                    Class<?> type = resolve("()" + literals.removeLast().descriptorString())
                            .returnType();
                    addJson(type);
                    if (ROW_CLASSES.contains(call.owner().asInternalName())) {
                        rows.add(type);
                    }
                }
            }
        }
    }

    private static boolean takesJson(String owner, String method) {
        return JSON_METHODS.contains(owner.substring(owner.lastIndexOf('/') + 1) + "." + method);
    }

    private void addJson(Class<?> type) {
        for (Class<?> part : partsOf(type)) {
            if (part.isRecord() || part.isEnum()) {
                json.put(part.getName(), part);
            }
        }
    }

    /** Returns the type and all that its JSON can contain. */
    static Set<Class<?>> partsOf(Class<?> type) {
        Set<Class<?>> parts = new HashSet<>();
        addParts(type, parts);
        return parts;
    }

    private static void addParts(Type type, Set<Class<?>> parts) {
        if (type instanceof ParameterizedType generic) {
            addParts(generic.getRawType(), parts);
            Stream.of(generic.getActualTypeArguments()).forEach(each -> addParts(each, parts));
        } else if (type instanceof Class<?> plain && parts.add(plain)) {
            if (plain.isArray()) {
                addParts(plain.componentType(), parts);
            } else if (storedAs(plain).isPresent()) {
                parts.remove(plain);
                addParts(storedAs(plain).get(), parts);
            } else if (plain.isRecord()) {
                Stream.of(plain.getRecordComponents()).forEach(field -> addParts(field.getGenericType(), parts));
            } else if (plain.isSealed() && !plain.isEnum()) {
                Stream.of(plain.getPermittedSubclasses()).forEach(each -> addParts(each, parts));
            }
        }
    }

    /** Returns the type that stands for this one in JSON, if it has a {@link JsonValue}. An enum's constants need their samples anyway. */
    private static Optional<Type> storedAs(Class<?> type) {
        return Stream.of(type.getMethods())
                .filter(method -> !type.isEnum() && method.isAnnotationPresent(JsonValue.class))
                .map(Method::getGenericReturnType)
                .findFirst();
    }

    private void findBinary(Class<?> type, MethodModel method, List<CodeElement> code) throws NoSuchMethodException {
        boolean usesReader = false;
        for (CodeElement element : code) {
            if (element instanceof InvokeInstruction call) {
                usesReader |= call.type().stringValue().contains("ByteReader");
                if (call.owner().name().equalsString("meridian/base/ByteReader")
                        && !call.name().equalsString("<init>")) {
                    usesReader = true;
                    reads.merge(type.getName(), call.name().stringValue(), (before, next) -> before + " " + next);
                }
            }
        }
        if (usesReader
                && method.flags().has(AccessFlag.STATIC)
                && !method.flags().has(AccessFlag.PRIVATE)) {
            MethodType signature = resolve(method.methodType().stringValue());
            if (INPUTS.containsAll(signature.parameterList())
                    && !Set.of(void.class, ByteReader.class).contains(signature.returnType())) {
                decoders.put(
                        type.getName() + "." + method.methodName(),
                        type.getDeclaredMethod(method.methodName().stringValue(), signature.parameterArray()));
            }
        }
    }

    private MethodType resolve(String descriptor) {
        return MethodType.fromMethodDescriptorString(descriptor, getClass().getClassLoader());
    }
}
