// Json.java - JSON values for the Java SDK.

package dlab;

import java.lang.reflect.Array;
import java.math.BigDecimal;
import java.math.BigInteger;
import java.util.ArrayList;
import java.util.LinkedHashMap;
import java.util.List;
import java.util.Map;
import java.util.Objects;
import java.util.Optional;
import java.util.TreeMap;

/**
 * A JSON value. Read one with {@code body.get("key").asLong()}, and build one with
 * {@code Json.object("type", "read_ok", "values", values)}. Values with the same content are equal.
 *
 * <p>The {@code as} methods throw IllegalStateException if the value has another type.
 */
public final class Json {
    public static final Json NULL = new Json(null);

    private static final int DEPTH_MAX = 500;

    private final Object value; // null, Boolean, Long, BigInteger, BigDecimal, String, List<Json> or Map<String, Json>

    private Json(Object value) {
        this.value = value;
    }

    // --- building ---

    /**
     * Converts null, a Json, a boolean, a number, a string, an enum, an Optional, an array, an Iterable, a Map, whose
     * keys get sorted, or a record. A record's component lastIndex gets the key "last_index", and one that is an empty
     * Optional is left out.
     */
    public static Json of(Object value) {
        if (value instanceof Json json) {
            return json;
        } else if (value == null || value instanceof Boolean || value instanceof String) {
            return new Json(value);
        } else if (value instanceof Long || value instanceof Integer) {
            return new Json(((Number) value).longValue());
        } else if (value instanceof Number) {
            return parse(value.toString());
        } else if (value instanceof Enum<?> || value instanceof CharSequence) {
            return new Json(value.toString());
        } else if (value instanceof Iterable<?> items) {
            Json list = list();
            for (Object item : items) {
                list.add(item);
            }
            return list;
        } else if (value instanceof Map<?, ?> map) {
            Map<String, Json> members = new TreeMap<>();
            for (Map.Entry<?, ?> member : map.entrySet()) {
                members.put(String.valueOf(member.getKey()), of(member.getValue()));
            }
            return new Json(members);
        } else if (value instanceof Record record) {
            return JsonRecords.write(record);
        } else if (value instanceof Optional<?> optional) {
            return of(optional.orElse(null));
        } else if (value.getClass().isArray()) {
            Json list = list();
            for (int i = 0; i < Array.getLength(value); i++) {
                list.add(Array.get(value, i));
            }
            return list;
        }
        throw new IllegalArgumentException("cannot convert a " + value.getClass().getTypeName() + " to JSON");
    }

    /** Builds an object from alternating keys and values. */
    public static Json object(Object... keysAndValues) {
        if (keysAndValues.length % 2 != 0) {
            throw new IllegalArgumentException("Json.object needs a value for each key");
        }
        Json object = new Json(new LinkedHashMap<String, Json>());
        for (int i = 0; i < keysAndValues.length; i += 2) {
            object.put((String) keysAndValues[i], keysAndValues[i + 1]);
        }
        return object;
    }

    public static Json list(Object... items) {
        Json list = new Json(new ArrayList<Json>());
        for (Object item : items) {
            list.add(item);
        }
        return list;
    }

    /** Sets a member of this object, and returns this object. */
    public Json put(String key, Object member) {
        asMap().put(key, of(member));
        return this;
    }

    /** Returns a shallow copy of this object with one member set. */
    public Json with(String key, Object member) {
        return new Json(new LinkedHashMap<>(asMap())).put(key, member);
    }

    /** Appends to this list, and returns this list. */
    public Json add(Object item) {
        asList().add(of(item));
        return this;
    }

    // --- reading ---

    public boolean has(String key) {
        return value instanceof Map<?, ?> members && members.containsKey(key);
    }

    /** Returns a member, or NULL if it is missing or this is not an object. */
    public Json get(String key) {
        return value instanceof Map<?, ?> members && members.get(key) instanceof Json member ? member : NULL;
    }

    public Json get(int index) {
        return asList().get(index);
    }

    public boolean isNull() {
        return value == null;
    }

    /** Tests the type: int (64 bits), text, bool, any, [T] (a list of T) or {T} (an object whose values are T). */
    public boolean is(String type) {
        if (type.startsWith("[")) {
            return value instanceof List && allAre(asList(), type.substring(1, type.length() - 1));
        } else if (type.startsWith("{")) {
            return value instanceof Map && allAre(asMap().values(), type.substring(1, type.length() - 1));
        }
        return switch (type) {
            case "int" -> value instanceof Long;
            case "text" -> value instanceof String;
            case "bool" -> value instanceof Boolean;
            case "any" -> true;
            default -> throw new IllegalArgumentException("unknown field type: " + type);
        };
    }

    public long asLong() {
        return as(Long.class, "an integer");
    }

    public int asInt() {
        return Math.toIntExact(asLong());
    }

    public double asDouble() {
        return as(Number.class, "a number").doubleValue();
    }

    public boolean asBoolean() {
        return as(Boolean.class, "true or false");
    }

    public String asString() {
        return as(String.class, "a string");
    }

    @SuppressWarnings("unchecked")
    public List<Json> asList() {
        return as(List.class, "a list");
    }

    @SuppressWarnings("unchecked")
    public Map<String, Json> asMap() {
        return as(Map.class, "an object");
    }

    /**
     * Converts this value to a record, as in {@code node.load("state").as(State.class)}. NULL becomes null.
     *
     * <p>A component can be a long, int, double or boolean, a String, an enum, a Json, a record, or an array, List,
     * Set, Map or Optional of those. Collections are mutable. A component's key may be missing only if it is an
     * Optional. A JSON null gives null, except for a primitive or inside a collection. Other keys are ignored.
     *
     * @throws IllegalArgumentException if the value does not fit. The message names the field.
     */
    @SuppressWarnings("unchecked")
    public <T> T as(Class<T> type) {
        return (T) JsonRecords.read(this, type, "");
    }

    private <T> T as(Class<T> type, String expected) {
        if (!type.isInstance(value)) {
            throw new IllegalStateException("expected " + expected + ", but the JSON value is " + this);
        }
        return type.cast(value);
    }

    private static boolean allAre(Iterable<Json> items, String type) {
        for (Json item : items) {
            if (!item.is(type)) {
                return false;
            }
        }
        return true;
    }

    @Override
    public boolean equals(Object other) {
        return other instanceof Json json && Objects.equals(value, json.value);
    }

    @Override
    public int hashCode() {
        return Objects.hashCode(value);
    }

    // --- text ---

    /** The value as JSON text, on one line. */
    @Override
    public String toString() {
        StringBuilder out = new StringBuilder();
        write(out);
        return out.toString();
    }

    private void write(StringBuilder out) {
        String separator = "";
        if (value instanceof String text) {
            writeString(out, text);
        } else if (value instanceof List) {
            out.append('[');
            for (Json item : asList()) {
                item.write(out.append(separator));
                separator = ",";
            }
            out.append(']');
        } else if (value instanceof Map) {
            out.append('{');
            for (Map.Entry<String, Json> member : asMap().entrySet()) {
                writeString(out.append(separator), member.getKey());
                member.getValue().write(out.append(':'));
                separator = ",";
            }
            out.append('}');
        } else {
            out.append(value);
        }
    }

    private static void writeString(StringBuilder out, String text) {
        int plain = plainEnd(text, 0);
        out.append('"').append(plain == text.length() ? text : text.substring(0, plain));
        for (int i = plain, c; i < text.length(); i += Character.charCount(c)) {
            c = text.codePointAt(i);
            int escape = "\"\\\b\f\n\r\t".indexOf(c);
            if (escape >= 0) {
                out.append('\\').append("\"\\bfnrt".charAt(escape));
            } else if (c < ' ' || (c >= Character.MIN_SURROGATE && c <= Character.MAX_SURROGATE)) {
                out.append("\\u").append(Integer.toHexString(0x10000 | c), 1, 5);
            } else {
                out.appendCodePoint(c);
            }
        }
        out.append('"');
    }

    /** The index of the first character, from `start` on, that may need an escape. */
    private static int plainEnd(String text, int start) {
        int end = start;
        for (char c; end < text.length() && (c = text.charAt(end)) >= ' ' && c < 0x7f && c != '"' && c != '\\';) {
            end++;
        }
        return end;
    }

    /** Parses JSON text. Throws IllegalArgumentException if it is invalid. */
    public static Json parse(String text) {
        Parser parser = new Parser(text);
        Json value = parser.value(0);
        parser.require(parser.at == text.length());
        return value;
    }

    private static final class Parser {
        private final String text;
        private int at;

        Parser(String text) {
            this.text = text;
        }

        /** Reads a value and the white space around it. */
        Json value(int depth) {
            require(depth < DEPTH_MAX);
            skipSpace();
            Json value = take('{') ? members(depth) : take('[') ? items(depth) : take('"') ? new Json(string())
                : take("true") ? of(true) : take("false") ? of(false) : take("null") ? NULL : new Json(number());
            skipSpace();
            return value;
        }

        private Json members(int depth) {
            Json object = object();
            skipSpace();
            while (!take('}')) {
                require(object.asMap().isEmpty() || take(','));
                Json key = value(depth + 1);
                require(key.is("text") && take(':'));
                object.put(key.asString(), value(depth + 1));
            }
            return object;
        }

        private Json items(int depth) {
            Json list = list();
            skipSpace();
            while (!take(']')) {
                require(list.asList().isEmpty() || take(','));
                list.add(value(depth + 1));
            }
            return list;
        }

        private String string() {
            String plain = text.substring(at, plainEnd(text, at));
            at += plain.length();
            if (take('"')) {
                return plain;
            }
            StringBuilder out = new StringBuilder(plain);
            for (char c; (c = next()) != '"';) {
                require(c >= ' ');
                out.append(c == '\\' ? escaped() : c);
            }
            return out.toString();
        }

        private char escaped() {
            if (!take('u')) {
                int escape = "\"\\/bfnrt".indexOf(next());
                require(escape >= 0);
                return "\"\\/\b\f\n\r\t".charAt(escape);
            }
            for (int i = 0; i < 4; i++) {
                require("0123456789abcdefABCDEF".indexOf(next()) >= 0);
            }
            return (char) Integer.parseInt(text, at - 4, at, 16);
        }

        private Number number() {
            int start = at;
            take('-');
            require(take('0') || skipDigits());
            int integerEnd = at;
            require(!take('.') || skipDigits());
            if (take('e') || take('E')) {
                if (!take('+')) {
                    take('-');
                }
                require(skipDigits());
            }
            String digits = text.substring(start, at);
            if (at != integerEnd) {
                return new BigDecimal(digits);
            }
            try {
                return Long.valueOf(digits);
            } catch (NumberFormatException tooLarge) {
                return new BigInteger(digits);
            }
        }

        private char next() {
            require(at < text.length());
            return text.charAt(at++);
        }

        private boolean take(char c) {
            boolean found = at < text.length() && text.charAt(at) == c;
            at += found ? 1 : 0;
            return found;
        }

        private boolean take(String word) {
            boolean found = text.startsWith(word, at);
            at += found ? word.length() : 0;
            return found;
        }

        private void skipSpace() {
            while (at < text.length() && text.charAt(at) <= ' ' && " \t\r\n".indexOf(text.charAt(at)) >= 0) {
                at++;
            }
        }

        /** Returns whether there was anything to skip. */
        private boolean skipDigits() {
            int start = at;
            while (at < text.length() && text.charAt(at) >= '0' && text.charAt(at) <= '9') {
                at++;
            }
            return at > start;
        }

        void require(boolean valid) {
            if (!valid) {
                throw new IllegalArgumentException("invalid JSON at offset " + at);
            }
        }
    }
}
