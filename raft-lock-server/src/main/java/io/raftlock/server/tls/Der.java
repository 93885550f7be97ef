package io.raftlock.server.tls;

import java.io.ByteArrayOutputStream;
import java.math.BigInteger;
import java.nio.charset.StandardCharsets;
import java.time.Instant;
import java.time.ZoneOffset;
import java.time.format.DateTimeFormatter;
import java.util.Arrays;

/** Encodes the subset of ASN.1 DER that certificates need. */
final class Der {
    private static final int BOOLEAN = 0x01;
    private static final int INTEGER = 0x02;
    private static final int BIT_STRING = 0x03;
    private static final int OCTET_STRING = 0x04;
    private static final int NULL = 0x05;
    private static final int OBJECT_IDENTIFIER = 0x06;
    private static final int UTC_TIME = 0x17;
    private static final int GENERALIZED_TIME = 0x18;
    private static final int SEQUENCE = 0x30;

    /** The base of the context-specific tags for primitive values. */
    private static final int CONTEXT = 0x80;

    /** The base of the context-specific tags for constructed values. */
    private static final int CONTEXT_SEQUENCE = 0xA0;

    private static final DateTimeFormatter TIME_FORMAT =
            DateTimeFormatter.ofPattern("yyyyMMddHHmmss'Z'").withZone(ZoneOffset.UTC);

    /** The first instant that cannot be encoded with a two-digit year. */
    private static final Instant YEAR_2050 = Instant.parse("2050-01-01T00:00:00Z");

    private Der() {}

    static byte[] sequence(byte[]... values) {
        return encode(SEQUENCE, values);
    }

    static byte[] context(int number, byte[]... values) {
        return encode(CONTEXT + number, values);
    }

    static byte[] contextSequence(int number, byte[]... values) {
        return encode(CONTEXT_SEQUENCE + number, values);
    }

    static byte[] booleanTrue() {
        return encode(BOOLEAN, new byte[] {(byte) 0xFF});
    }

    static byte[] nullValue() {
        return encode(NULL);
    }

    static byte[] integer(BigInteger number) {
        return encode(INTEGER, number.toByteArray());
    }

    /**
     * Encodes a bit string.
     *
     * @param unusedBits the number of unused bits in the last byte
     */
    static byte[] bits(int unusedBits, byte[] bytes) {
        return encode(BIT_STRING, new byte[] {(byte) unusedBits}, bytes);
    }

    static byte[] octets(byte[] bytes) {
        return encode(OCTET_STRING, bytes);
    }

    static byte[] time(Instant time) {
        String text = TIME_FORMAT.format(time);
        return time.isBefore(YEAR_2050)
                ? encode(UTC_TIME, text.substring(2).getBytes(StandardCharsets.US_ASCII))
                : encode(GENERALIZED_TIME, text.getBytes(StandardCharsets.US_ASCII));
    }

    /** Encodes an object identifier (OID) such as {@code 2.5.29.15}. */
    static byte[] identifier(String oid) {
        String[] parts = oid.split("\\.", -1);
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(Integer.parseInt(parts[0]) * 40 + Integer.parseInt(parts[1]));
        for (int i = 2; i < parts.length; i++) {
            int number = Integer.parseInt(parts[i]);
            for (int shift = 28; shift > 0; shift -= 7) {
                if ((number >> shift) != 0) {
                    out.write(0x80 | ((number >> shift) & 0x7F));
                }
            }
            out.write(number & 0x7F);
        }
        return encode(OBJECT_IDENTIFIER, out.toByteArray());
    }

    /** Returns an encoded value without its tag and length. */
    static byte[] content(byte[] value) {
        int lengthBytes = value[1] < 0 ? value[1] & 0x7F : 0;
        return Arrays.copyOfRange(value, 2 + lengthBytes, value.length);
    }

    private static byte[] encode(int tag, byte[]... parts) {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            content.writeBytes(part);
        }
        ByteArrayOutputStream out = new ByteArrayOutputStream();
        out.write(tag);
        int length = content.size();
        if (length < 0x80) {
            out.write(length);
        } else {
            byte[] lengthBytes = BigInteger.valueOf(length).toByteArray();
            int leadingZeros = lengthBytes[0] == 0 ? 1 : 0;
            out.write(0x80 | (lengthBytes.length - leadingZeros));
            out.write(lengthBytes, leadingZeros, lengthBytes.length - leadingZeros);
        }
        out.writeBytes(content.toByteArray());
        return out.toByteArray();
    }
}
