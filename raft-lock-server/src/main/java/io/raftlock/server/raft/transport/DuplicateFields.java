package io.raftlock.server.raft.transport;

import com.google.protobuf.CodedInputStream;
import com.google.protobuf.Descriptors.Descriptor;
import com.google.protobuf.Descriptors.FieldDescriptor;
import com.google.protobuf.InvalidProtocolBufferException;
import com.google.protobuf.WireFormat;

import java.io.IOException;
import java.nio.ByteBuffer;
import java.util.BitSet;

/**
 * Protects JRaft's generated parsers from CVE-2022-3171. If a singular field that holds a message
 * occurs again, they copy all that they have read of it, which takes quadratic time. No encoder
 * writes such a field twice, and JRaft's messages have them only at the top level.
 */
final class DuplicateFields {
    private DuplicateFields() {}

    /** Throws if a singular message field occurs twice. Leaves the buffer's position unchanged. */
    static void reject(Descriptor type, ByteBuffer body) throws IOException {
        CodedInputStream input = CodedInputStream.newInstance(body.duplicate());
        BitSet seen = new BitSet();
        for (int tag = input.readTag(); tag != 0; tag = input.readTag()) {
            FieldDescriptor field = type.findFieldByNumber(WireFormat.getTagFieldNumber(tag));
            if (field != null && isSingularMessage(field)) {
                if (seen.get(field.getIndex())) {
                    throw new InvalidProtocolBufferException(field.getName() + " occurs twice");
                }
                seen.set(field.getIndex());
            }
            input.skipField(tag);
        }
    }

    static boolean isSingularMessage(FieldDescriptor field) {
        return !field.isRepeated() && field.getJavaType() == FieldDescriptor.JavaType.MESSAGE;
    }
}
