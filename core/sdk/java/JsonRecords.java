package dlab;

import java.lang.reflect.Array;
import java.lang.reflect.Constructor;
import java.lang.reflect.InvocationTargetException;
import java.lang.reflect.Method;
import java.lang.reflect.ParameterizedType;
import java.lang.reflect.RecordComponent;
import java.lang.reflect.Type;
import java.util.ArrayDeque;
import java.util.ArrayList;
import java.util.Collection;
import java.util.LinkedHashMap;
import java.util.LinkedHashSet;
import java.util.List;
import java.util.Map;
import java.util.Optional;
import java.util.TreeMap;
import java.util.TreeSet;

/** Converts records to and from JSON, for Json.of and Json.as. */
final class JsonRecords {
    private record Field(String key, Type type, Method accessor) {}

    private record Layout(String messageType, List<Field> fields, Constructor<?> constructor) {}

    private static final ClassValue<Layout> LAYOUTS = new ClassValue<>() {
        @Override
        protected Layout computeValue(Class<?> type) {
            return layoutOf(type);
        }
    };

    private JsonRecords() {}

    /** "request_vote" for a record named RequestVote. */
    static String messageType(Class<?> type) {
        return LAYOUTS.get(type).messageType();
    }

    static Json write(Record record) {
        Json object = Json.object();
        try {
            for (Field field : LAYOUTS.get(record.getClass()).fields()) {
                Object value = field.accessor().invoke(record);
                if (!Optional.empty().equals(value)) {
                    object.put(field.key(), value);
                }
            }
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot read a " + record.getClass().getName(), e);
        }
        return object;
    }

    /** `path` names the value in an error message. It is empty for the outermost one. */
    static Object read(Json json, Type type, String path) {
        Class<?> raw = rawType(type);
        if (raw == Json.class || raw == Object.class) {
            return json;
        } else if (raw == Optional.class) {
            return json.isNull() ? Optional.empty() : Optional.of(read(json, argument(type, 0), path));
        } else if (json.isNull() && !raw.isPrimitive()) {
            return null;
        } else if (raw.isRecord()) {
            return readRecord(json, raw, path);
        } else if (raw.isArray()) {
            List<?> items = (List<?>) readItems(json, new ArrayList<>(), raw.getComponentType(), path);
            Object array = Array.newInstance(raw.getComponentType(), items.size());
            for (int i = 0; i < items.size(); i++) {
                Array.set(array, i, items.get(i));
            }
            return array;
        } else if (Iterable.class.isAssignableFrom(raw)) {
            return readItems(json, newCollection(raw), argument(type, 0), path);
        }
        return Map.class.isAssignableFrom(raw) ? readMap(json, type, path) : readScalar(json, raw, path);
    }

    private static Object readScalar(Json json, Class<?> type, String path) {
        if (type == long.class || type == Long.class) {
            require(json.is("int"), path, "must be an integer");
            return json.asLong();
        } else if (type == int.class || type == Integer.class) {
            require(json.is("int") && json.asLong() == (int) json.asLong(), path, "must be a 32-bit integer");
            return json.asInt();
        } else if (type == double.class || type == Double.class) {
            try {
                return json.asDouble();
            } catch (IllegalStateException notANumber) {
                throw mismatch(path, "must be a number");
            }
        } else if (type == boolean.class || type == Boolean.class) {
            require(json.is("bool"), path, "must be true or false");
            return json.asBoolean();
        } else if (type != String.class && !type.isEnum()) {
            throw unsupported(type);
        }
        require(json.is("text"), path, "must be a string");
        if (type == String.class) {
            return json.asString();
        }
        for (Object constant : type.getEnumConstants()) {
            if (constant.toString().equals(json.asString())) {
                return constant;
            }
        }
        throw mismatch(path, "must be one of " + List.of(type.getEnumConstants()));
    }

    private static Object readRecord(Json json, Class<?> type, String path) {
        require(json.is("{any}"), path, "must be an object");
        Layout layout = LAYOUTS.get(type);
        List<Object> values = new ArrayList<>();
        for (Field field : layout.fields()) {
            String inner = path.isEmpty() ? field.key() : path + "." + field.key();
            require(json.has(field.key()) || rawType(field.type()) == Optional.class, inner, "is missing");
            values.add(read(json.get(field.key()), field.type(), inner));
        }
        try {
            return layout.constructor().newInstance(values.toArray());
        } catch (InvocationTargetException e) {
            throw e.getCause() instanceof RuntimeException thrown ? thrown : new IllegalStateException(e.getCause());
        } catch (ReflectiveOperationException e) {
            throw new IllegalStateException("cannot create a " + type.getName(), e);
        }
    }

    private static Object readItems(Json json, Collection<Object> items, Type type, String path) {
        require(json.is("[any]"), path, "must be a list");
        int index = 0;
        for (Json item : json.asList()) {
            items.add(readElement(item, type, path + "[" + index++ + "]"));
        }
        return items;
    }

    private static Object readMap(Json json, Type type, String path) {
        require(json.is("{any}"), path, "must be an object");
        Class<?> keyType = rawType(argument(type, 0));
        Map<Object, Object> map = rawType(type).isAssignableFrom(LinkedHashMap.class) ? new LinkedHashMap<>()
            : new TreeMap<>();
        if (!rawType(type).isInstance(map)) {
            throw unsupported(type);
        }
        for (Map.Entry<String, Json> member : json.asMap().entrySet()) {
            String key = member.getKey();
            boolean isNumber = Number.class.isAssignableFrom(keyType) && key.matches("0|-?[1-9][0-9]*");
            map.put(readScalar(isNumber ? Json.parse(key) : Json.of(key), keyType, "the key " + Json.of(key)),
                readElement(member.getValue(), argument(type, 1), path.isEmpty() ? key : path + "." + key));
        }
        return map;
    }

    private static Object readElement(Json json, Type type, String path) {
        Object element = read(json, type, path);
        require(element != null, path, "must not be null");
        return element;
    }

    private static Collection<Object> newCollection(Class<?> type) {
        for (Collection<Object> items : List.<Collection<Object>>of(new ArrayList<>(), new LinkedHashSet<>(),
            new TreeSet<>(), new ArrayDeque<>())) {
            if (type.isInstance(items)) {
                return items;
            }
        }
        throw unsupported(type);
    }

    private static Layout layoutOf(Class<?> type) {
        List<Field> fields = new ArrayList<>();
        List<Class<?>> parameters = new ArrayList<>();
        for (RecordComponent component : type.getRecordComponents()) {
            Method accessor = component.getAccessor();
            accessor.setAccessible(true);
            fields.add(new Field(snakeCase(component.getName()), component.getGenericType(), accessor));
            parameters.add(component.getType());
        }
        try {
            Constructor<?> constructor = type.getDeclaredConstructor(parameters.toArray(new Class<?>[0]));
            constructor.setAccessible(true);
            return new Layout(snakeCase(type.getSimpleName()), fields, constructor);
        } catch (NoSuchMethodException e) {
            throw new AssertionError("a record has a canonical constructor", e);
        }
    }

    private static String snakeCase(String name) {
        StringBuilder out = new StringBuilder();
        for (int i = 0; i < name.length(); i++) {
            char c = name.charAt(i);
            if (i > 0 && Character.isUpperCase(c) && !Character.isUpperCase(name.charAt(i - 1))) {
                out.append('_');
            }
            out.append(Character.toLowerCase(c));
        }
        return out.toString();
    }

    private static Class<?> rawType(Type type) {
        if ((type instanceof ParameterizedType generic ? generic.getRawType() : type) instanceof Class<?> raw) {
            return raw;
        }
        throw unsupported(type);
    }

    private static Type argument(Type type, int index) {
        if (type instanceof ParameterizedType generic) {
            return generic.getActualTypeArguments()[index];
        }
        throw unsupported(type);
    }

    private static void require(boolean holds, String path, String problem) {
        if (!holds) {
            throw mismatch(path, problem);
        }
    }

    private static IllegalArgumentException mismatch(String path, String problem) {
        return new IllegalArgumentException((path.isEmpty() ? "the value" : path) + " " + problem);
    }

    /** A bug in the program, unlike a mismatch. */
    private static UnsupportedOperationException unsupported(Type type) {
        return new UnsupportedOperationException("cannot convert JSON to " + type.getTypeName()
            + ". The comment of Json.as lists the types");
    }
}
