package io.raftlock.server.raft.transport;

import com.alipay.sofa.jraft.error.RaftError;
import com.alipay.sofa.jraft.rpc.RpcRequests.ErrorResponse;
import com.google.protobuf.ByteString;
import com.google.protobuf.Empty;
import com.google.protobuf.Int32Value;
import com.google.protobuf.Message;
import com.google.protobuf.UnknownFieldSet;

import org.jspecify.annotations.Nullable;

import java.util.List;

/**
 * The encoding of introductions. They are a field of the request for a node's format, and of its
 * answer, which every version knows. A version that does not know the field ignores it, and sends
 * none.
 */
final class IntroductionText {
    private static final int FIELD = 15;
    private static final int FORMAT_LIMIT_FIELD = 14;

    private IntroductionText() {}

    static Empty request(String text) {
        return Empty.newBuilder().setUnknownFields(field(text)).build();
    }

    static Int32Value answer(int format, int formatLimit, String text) {
        UnknownFieldSet fields =
                field(text).toBuilder().mergeVarintField(FORMAT_LIMIT_FIELD, formatLimit).build();
        return Int32Value.newBuilder().setValue(format).setUnknownFields(fields).build();
    }

    /** Returns the format above which the peer lets only an operator raise the cluster. */
    static int formatLimitIn(Int32Value answer) {
        List<Long> found = answer.getUnknownFields().getField(FORMAT_LIMIT_FIELD).getVarintList();
        return found.isEmpty()
                ? answer.getValue()
                : (int) Math.min(answer.getValue(), found.get(0));
    }

    /** Returns the introduction in a request or an answer, or an empty text. */
    static String of(Message message) {
        List<ByteString> found =
                message.getUnknownFields().getField(FIELD).getLengthDelimitedList();
        return found.isEmpty() ? "" : found.get(0).toStringUtf8();
    }

    /**
     * Returns why the peer has not listened, or null. That must not pass for an older version's
     * silence.
     */
    static @Nullable String refusalIn(Message answer) {
        return answer instanceof ErrorResponse error
                        && error.getErrorCode() == RaftError.EACCES.getNumber()
                ? error.getErrorMsg()
                : null;
    }

    private static UnknownFieldSet field(String text) {
        if (text.isEmpty()) {
            return UnknownFieldSet.getDefaultInstance();
        }
        return UnknownFieldSet.newBuilder()
                .addField(
                        FIELD,
                        UnknownFieldSet.Field.newBuilder()
                                .addLengthDelimited(ByteString.copyFromUtf8(text))
                                .build())
                .build();
    }
}
