package io.raftlock.cli;

import static java.nio.charset.StandardCharsets.ISO_8859_1;
import static java.nio.charset.StandardCharsets.UTF_8;

import picocli.CommandLine.ITypeConverter;
import picocli.CommandLine.TypeConversionException;

import java.io.ByteArrayOutputStream;
import java.io.IOException;
import java.net.URI;
import java.nio.ByteBuffer;
import java.nio.CharBuffer;
import java.nio.charset.Charset;
import java.nio.charset.CharsetDecoder;
import java.nio.file.Files;
import java.nio.file.Path;
import java.util.Arrays;
import java.util.HexFormat;

/**
 * Decodes the command line independently of the locale, unlike the JVM. Arguments are decoded as
 * UTF-8, and each invalid byte is kept as a lone surrogate, as Python does. {@link #name} then
 * rejects such bytes, and {@link #path} restores them.
 */
final class Arguments {
    /** An invalid byte {@code b} is kept as the surrogate {@code ESCAPE + b}. */
    private static final int ESCAPE = 0xDC00;

    private static final Path COMMAND_LINE = Path.of("/proc/self/cmdline");

    private Arguments() {}

    /**
     * Returns the arguments of this process, falling back to the JVM's decoding if the raw bytes
     * are unavailable.
     */
    static String[] ofProcess(String[] jvmArguments) {
        if (Arrays.stream(jvmArguments).allMatch(Arguments::isAscii)) {
            return jvmArguments;
        }
        String[] rawArguments;
        try {
            rawArguments = Files.readString(COMMAND_LINE, ISO_8859_1).split("\0", -1);
        } catch (IOException notLinux) {
            return jvmArguments;
        }
        int firstArgumentIndex = rawArguments.length - 1 - jvmArguments.length;
        String[] arguments = jvmArguments.clone();
        for (int index = Math.max(0, -firstArgumentIndex); index < jvmArguments.length; index++) {
            byte[] bytes = rawArguments[firstArgumentIndex + index].getBytes(ISO_8859_1);
            // The raw bytes do not match if the arguments come from an argument file of the JVM, or
            // from another main class.
            if (new String(bytes, localeCharset()).equals(jvmArguments[index])) {
                arguments[index] = decode(bytes);
            }
        }
        return arguments;
    }

    /**
     * Returns a name or prefix argument after checking that it is valid UTF-8, so that it means the
     * same in every locale.
     */
    static String name(String argument) {
        if (!isUtf8(argument)) {
            throw new TypeConversionException(
                    "found bytes that are not UTF-8: names are read as UTF-8 whatever LANG and LC_ALL say, so convert it, for example with iconv");
        }
        return argument;
    }

    /**
     * Converts an argument to a path that consists of exactly the bytes given on the command line.
     */
    static Path path(String argument) {
        if (isAscii(argument) || !Files.exists(COMMAND_LINE)) {
            return Path.of(argument);
        }
        Path path = Path.of(argument.startsWith("/") ? "/" : "");
        for (String part : argument.split("/", -1)) {
            if (!part.isEmpty()) {
                // Only a URI can name a file by its bytes.
                String escaped = HexFormat.of().withPrefix("%").formatHex(encode(part));
                path = path.resolve(Path.of(URI.create("file:///" + escaped)).getName(0));
            }
        }
        return path;
    }

    /** Converts free-form text, which may also be in the encoding of the locale. */
    static final class FreeText implements ITypeConverter<String> {
        @Override
        public String convert(String argument) {
            return isUtf8(argument) ? argument : new LocaleEncodedText().convert(argument);
        }
    }

    /**
     * Converts an argument for a child process, which the JVM re-encodes in the locale's charset.
     */
    static final class LocaleEncodedText implements ITypeConverter<String> {
        @Override
        public String convert(String argument) {
            return new String(encode(argument), localeCharset());
        }
    }

    private static String decode(byte[] bytes) {
        CharsetDecoder decoder = UTF_8.newDecoder();
        ByteBuffer in = ByteBuffer.wrap(bytes);
        CharBuffer out = CharBuffer.allocate(bytes.length);
        while (decoder.decode(in, out, true).isError()) {
            out.put((char) (ESCAPE | Byte.toUnsignedInt(in.get())));
        }
        return out.flip().toString();
    }

    private static byte[] encode(String argument) {
        ByteArrayOutputStream bytes = new ByteArrayOutputStream();
        for (int codePoint : argument.codePoints().toArray()) {
            if (isEscape(codePoint)) {
                bytes.write(codePoint - ESCAPE);
            } else {
                bytes.writeBytes(Character.toString(codePoint).getBytes(UTF_8));
            }
        }
        return bytes.toByteArray();
    }

    /**
     * Whether the argument was valid UTF-8. U+FFFD marks an invalid byte that another decoder has
     * already replaced.
     */
    private static boolean isUtf8(String argument) {
        return argument.codePoints()
                .noneMatch(codePoint -> isEscape(codePoint) || codePoint == '\uFFFD');
    }

    private static boolean isEscape(int codePoint) {
        return (codePoint & ~0xFF) == ESCAPE;
    }

    private static boolean isAscii(String argument) {
        return argument.chars().allMatch(codePoint -> codePoint < 0x80);
    }

    private static Charset localeCharset() {
        return Charset.forName(System.getProperty("sun.jnu.encoding", "UTF-8"));
    }
}
