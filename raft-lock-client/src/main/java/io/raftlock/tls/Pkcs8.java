package io.raftlock.tls;

import org.jspecify.annotations.Nullable;

import java.io.ByteArrayOutputStream;
import java.nio.BufferUnderflowException;
import java.nio.ByteBuffer;
import java.util.HexFormat;

/**
 * Converts private keys to PKCS#8 (RFC 5208), the only format that the JDK reads. PKCS#8 wraps the
 * traditional encoding of the key with an algorithm identifier.
 */
final class Pkcs8 {
    private static final int OCTET_STRING = 0x04;
    private static final int SEQUENCE = 0x30;

    /** The tag of the optional field of a SEC1 key that names its curve. */
    private static final int CURVE_FIELD = 0xA0;

    private static final int LONG_FORM_FLAG = 0x80;
    private static final int MAX_LENGTH_BYTES = 3;

    private static final byte[] VERSION_0 = HexFormat.of().parseHex("020100");

    /**
     * The DER-encoded OID rsaEncryption (1.2.840.113549.1.1.1), followed by NULL for its
     * parameters.
     */
    private static final byte[] RSA = HexFormat.of().parseHex("06092a864886f70d0101010500");

    /** The DER-encoded OID id-ecPublicKey (1.2.840.10045.2.1). */
    private static final byte[] EC = HexFormat.of().parseHex("06072a8648ce3d0201");

    private Pkcs8() {}

    /** Converts an RSA key in PKCS#1 (RFC 8017). */
    static byte[] fromPkcs1(byte[] key) {
        return encode(SEQUENCE, VERSION_0, encode(SEQUENCE, RSA), encode(OCTET_STRING, key));
    }

    /**
     * Converts an EC key in SEC1 (RFC 5915). Returns null if the key is damaged, or if neither the
     * key nor {@code parameters} specifies a curve.
     *
     * @param parameters the curve, for a key that does not name its own
     */
    static byte @Nullable [] fromSec1(byte[] key, byte @Nullable [] parameters) {
        byte[] curve = parameters;
        try {
            ByteBuffer fields = ByteBuffer.wrap(readContent(ByteBuffer.wrap(key)));
            while (fields.hasRemaining()) {
                int tag = Byte.toUnsignedInt(fields.get(fields.position()));
                byte[] field = readContent(fields);
                if (tag == CURVE_FIELD) {
                    curve = field;
                }
            }
        } catch (BufferUnderflowException truncated) {
            return null;
        }
        return curve == null
                ? null
                : encode(
                        SEQUENCE,
                        VERSION_0,
                        encode(SEQUENCE, EC, curve),
                        encode(OCTET_STRING, key));
    }

    /** Reads the next DER value, and returns it without its tag and length. */
    private static byte[] readContent(ByteBuffer der) {
        byte unusedTag = der.get();
        int length = Byte.toUnsignedInt(der.get());
        if (length >= LONG_FORM_FLAG) {
            int lengthBytes = length - LONG_FORM_FLAG;
            if (lengthBytes > MAX_LENGTH_BYTES) {
                throw new BufferUnderflowException();
            }
            length = 0;
            for (int index = 0; index < lengthBytes; index++) {
                length = (length << Byte.SIZE) | Byte.toUnsignedInt(der.get());
            }
        }
        if (length > der.remaining()) {
            throw new BufferUnderflowException();
        }
        byte[] content = new byte[length];
        der.get(content);
        return content;
    }

    private static byte[] encode(int tag, byte[]... parts) {
        ByteArrayOutputStream content = new ByteArrayOutputStream();
        for (byte[] part : parts) {
            content.writeBytes(part);
        }
        ByteArrayOutputStream der = new ByteArrayOutputStream();
        der.write(tag);
        int length = content.size();
        if (length < LONG_FORM_FLAG) {
            der.write(length);
        } else {
            int lengthBytes = Integer.BYTES - Integer.numberOfLeadingZeros(length) / Byte.SIZE;
            der.write(LONG_FORM_FLAG + lengthBytes);
            for (int index = lengthBytes - 1; index >= 0; index--) {
                der.write(length >> (index * Byte.SIZE));
            }
        }
        der.writeBytes(content.toByteArray());
        return der.toByteArray();
    }
}
