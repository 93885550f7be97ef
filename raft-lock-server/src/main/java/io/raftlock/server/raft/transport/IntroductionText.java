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
 * Encodes {@linkplain Introductions introductions} as an extra protobuf field of {@link
 * RaftMessage#FORMAT_REQUEST} and its response.
 */
final class IntroductionText {
    private static final int INTRODUCTION_FIELD = 15;
    private static final int UPGRADE_LIMIT_FIELD = 14;

    private IntroductionText() {}

    static Empty encodeRequest(String text) {
        return Empty.newBuilder().setUnknownFields(field(text)).build();
    }

    static Int32Value encodeResponse(int format, int upgradeLimit, String text) {
        UnknownFieldSet fields =
                field(text).toBuilder().mergeVarintField(UPGRADE_LIMIT_FIELD, upgradeLimit).build();
        return Int32Value.newBuilder().setValue(format).setUnknownFields(fields).build();
    }

    /** Returns the highest log format to which the peer allows an automatic upgrade. */
    static int upgradeLimitIn(Int32Value answer) {
        List<Long> values = answer.getUnknownFields().getField(UPGRADE_LIMIT_FIELD).getVarintList();
        return values.isEmpty()
                ? answer.getValue()
                : (int) Math.min(answer.getValue(), values.get(0));
    }

    /** Returns the introduction in a request or a response, or an empty string. */
    static String decode(Message message) {
        List<ByteString> values =
                message.getUnknownFields().getField(INTRODUCTION_FIELD).getLengthDelimitedList();
        return values.isEmpty() ? "" : values.get(0).toStringUtf8();
    }

    /** Returns why the peer refused the introduction, or null. */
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
                .mergeLengthDelimitedField(INTRODUCTION_FIELD, ByteString.copyFromUtf8(text))
                .build();
    }
}
